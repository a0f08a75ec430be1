// The file DATA/setup-page, from which commands learn that the node waits for its setup: there is
// no control socket yet. It counts only while the node holds its lock, so a crash leaves no notice.
#ifndef SHOAL_NODE_SETUP_NOTICE_H
#define SHOAL_NODE_SETUP_NOTICE_H

#define SETUP_NOTICE_SIZE 2048

struct setup_notice;

// Creates the data directory if it is missing. nullptr on failure; the operator then still finds
// the URL and the code in the log.
struct setup_notice *setup_notice_open(const char *data, const char *url, const char *code,
                                       const char *warning);
void setup_notice_close(struct setup_notice *notice); // accepts nullptr

// The lines for the operator. False if no node waits, or this user may not read its data directory.
bool setup_notice_read(const char *data, char text[SETUP_NOTICE_SIZE]);

#endif
