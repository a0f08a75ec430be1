// Reads a time zone as people name it: an offset, or a zone of the system's tzdata. That database
// is in /usr/share/zoneinfo, or where the environment variable TZDIR says, as for the C library.
#ifndef SHOAL_NODE_IO_ZONE_FILE_H
#define SHOAL_NODE_IO_ZONE_FILE_H

#include "node/base/error.h"
#include "node/base/text/zone.h"

// Reads "Europe/London" in any letter case, or an offset of calendar_read_zone. The text is only
// compared with entries of the database; it is never used as a path. False with the reason, which
// begins with the text in quotes.
bool zone_file_read(const char *text, struct zone *zone, struct error *error);

#endif
