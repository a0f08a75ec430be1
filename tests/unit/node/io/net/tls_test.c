// Certificate and key files of a server.
#include "node/io/net/tls.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/unit.h"
#include "tests/support/utf16.h"

// openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -days 36500
static const char key_text[] =
    "-----BEGIN PRIVATE KEY-----\r\n"
    "MC4CAQAwBQYDK2VwBCIEIJcuSmKHInMYomb5F9CNejdLtGgKFMaGhVQrP0PsuQ7s\r\n"
    "-----END PRIVATE KEY-----\r\n";
static const char certificate_text[] =
    "-----BEGIN CERTIFICATE-----\r\n"
    "MIIBLjCB4aADAgECAhRsu+5L1Gws5Jq8R9L/EBjRgooAmjAFBgMrZXAwDDEKMAgG\r\n"
    "A1UEAwwBeDAgFw0yNjEyMjIwMTM0MTBaGA8yMTI2MTEyODAxMzQxMFowDDEKMAgG\r\n"
    "A1UEAwwBeDAqMAUGAytlcAMhAPtogoWfoQCJ8LnV9hVu9Y7XmQuYwButUTJFntWw\r\n"
    "MiZuo1MwUTAdBgNVHQ4EFgQUiFWa2c351yRa78p1CbECU/JoB0MwHwYDVR0jBBgw\r\n"
    "FoAUiFWa2c351yRa78p1CbECU/JoB0MwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD\r\n"
    "QQBQJJhpPj4FS3NMLPjxt8k+tgZTgHJri/RYhjQut9U++X6+b8sqco3E7U3VTitR\r\n"
    "iiFGCn1FxvUIkjANw7kgaX0E\r\n"
    "-----END CERTIFICATE-----\r\n";

static void write_utf16(char path[32], const char *text)
{
    snprintf(path, 32, "/tmp/shoal-tls-XXXXXX");
    close(mkstemp(path));
    assert_true(utf16_write_file(path, text, UTF16_LITTLE));
}

UNIT_TEST(files_that_powershell_joined_are_read)
{
    char certificate[32], key[32];
    struct error error;
    write_utf16(certificate, certificate_text);
    write_utf16(key, key_text);
    struct tls_identity *identity = tls_identity_open(certificate, key, &error);
    assert_non_null(identity);
    assert_string_equal(tls_identity_certificate(identity), certificate_text);
    tls_identity_unref(identity);
    assert_null(tls_identity_open(key, key, &error));
    assert_non_null(strstr(error.text, "http-tls-cert"));
    assert_true(utf16_write_file(key, key_text, UTF16_LITTLE_UNMARKED));
    assert_null(tls_identity_open(certificate, key, &error));
    assert_non_null(strstr(error.text, "line 1 "));
    unlink(certificate);
    unlink(key);
}
