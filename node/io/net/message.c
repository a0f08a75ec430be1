#include "node/io/net/message.h"
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/descriptor.h"

// Room for the descriptors, aligned for its header.
union descriptors_room {
    struct cmsghdr header;
    uint8_t bytes[CMSG_SPACE(NET_FILES_MAX * sizeof(int))];
};

bool net_message_send(int socket, const struct net_message *message)
{
    union descriptors_room control = {.bytes = {}};
    struct net_message copy = *message;
    struct iovec text = {.iov_base = copy.text, .iov_len = strlen(copy.text) + 1};
    struct msghdr header = {.msg_iov = &text, .msg_iovlen = 1};
    size_t size = copy.files_count * sizeof(int);
    if (size > 0) {
        header.msg_control = control.bytes;
        header.msg_controllen = CMSG_SPACE(size);
        struct cmsghdr *rights = CMSG_FIRSTHDR(&header);
        rights->cmsg_level = SOL_SOCKET;
        rights->cmsg_type = SCM_RIGHTS;
        rights->cmsg_len = CMSG_LEN(size);
        memcpy(CMSG_DATA(rights), copy.files, size);
    }
    ssize_t sent;
    while ((sent = sendmsg(socket, &header, MSG_NOSIGNAL)) < 0 && errno == EINTR)
        continue;
    return sent > 0;
}

static bool is_readable(int socket, int64_t wait_ms)
{
    struct pollfd poll_for = {.fd = socket, .events = POLLIN};
    int count;
    while ((count = poll(&poll_for, 1, (int)wait_ms)) < 0 && errno == EINTR)
        continue;
    return count == 1;
}

enum net_message_result net_message_receive(int socket, int64_t wait_ms,
                                            struct net_message *message)
{
    union descriptors_room control;
    struct iovec text = {.iov_base = message->text, .iov_len = sizeof(message->text) - 1};
    struct msghdr header = {.msg_iov = &text,
                            .msg_iovlen = 1,
                            .msg_control = control.bytes,
                            .msg_controllen = sizeof(control.bytes)};
    message->files_count = 0;
    message->text[0] = '\0';
    if (!is_readable(socket, wait_ms))
        return NET_MESSAGE_LATE;
    ssize_t size = recvmsg(socket, &header, MSG_CMSG_CLOEXEC);
    if (size <= 0)
        return NET_MESSAGE_ENDED;
    message->text[size] = '\0';
    const struct cmsghdr *rights = CMSG_FIRSTHDR(&header);
    if (rights != nullptr && rights->cmsg_level == SOL_SOCKET && rights->cmsg_type == SCM_RIGHTS) {
        message->files_count = (rights->cmsg_len - CMSG_LEN(0)) / sizeof(int);
        memcpy(message->files, CMSG_DATA(rights), message->files_count * sizeof(int));
    }
    // The kernel drops descriptors above the limit of open files. A part of them is of no use.
    if ((header.msg_flags & MSG_CTRUNC) != 0) {
        while (message->files_count > 0)
            close(message->files[--message->files_count]);
    }
    return NET_MESSAGE_ARRIVED;
}

int net_memory_file(const void *data, size_t size)
{
    int file = memfd_create("shoal", MFD_CLOEXEC);
    if (file >= 0 && !descriptor_write_all(file, data, size)) {
        close(file);
        return -1;
    }
    return file;
}

bool net_memory_read(int file, struct buffer *out)
{
    struct stat status;
    bool is_read = fstat(file, &status) == 0 && buffer_reserve(out, (size_t)status.st_size);
    for (off_t at = 0; is_read && at < status.st_size;) {
        ssize_t size = pread(file, out->data + out->size, (size_t)(status.st_size - at), at);
        is_read = size > 0;
        at += is_read ? size : 0;
        out->size += is_read ? (size_t)size : 0;
    }
    close(file);
    return is_read;
}
