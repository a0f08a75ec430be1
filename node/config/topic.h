// Features that miners know by another word than the names of their settings, such as "split" for
// upstream-share. Used for `shoal help TOPIC`, the manual page, and the hint after an unknown
// command, flag or setting. The words are not settings themselves.
#ifndef SHOAL_NODE_CONFIG_TOPIC_H
#define SHOAL_NODE_CONFIG_TOPIC_H

struct config_topic {
    const char *name;
    const char *other_names[8]; // ends with nullptr
    const char *hint;           // follows a semicolon in an error message
    // These three have the same format as in struct command.
    const char *meaning, *description, *examples;
    const char *settings[7]; // ends with nullptr
};

// Ends with a row without a name.
extern const struct config_topic config_topics[];

// The topic whose name is in the text as a whole word: "Tor", "fallback_url". nullptr if there is
// none.
const struct config_topic *config_topic_find(const char *typed);

#endif
