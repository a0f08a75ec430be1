#include "node/api/server/web_files.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/web/web.h"

#define FILES_MAX 192

struct page_file {
    const struct web_file *file;
    struct http_body *plain;
    struct http_body *gzip;
};

struct web_files {
    struct page_file files[FILES_MAX];
    size_t count;
};

struct web_files *web_files_new(void)
{
    const struct web_file *file;
    struct web_files *files = memory_new(1, sizeof(*files));
    for (; (file = web_file_get(files->count)) != nullptr; files->count++) {
        assert(files->count < FILES_MAX);
        files->files[files->count] = (struct page_file){file, http_body_new(file->data, file->size),
                                                        http_body_new(file->gzip, file->gzip_size)};
    }
    return files;
}

void web_files_free(struct web_files *files)
{
    if (files == nullptr)
        return;
    for (size_t i = 0; i < files->count; i++) {
        http_body_unref(files->files[i].plain);
        http_body_unref(files->files[i].gzip);
    }
    free(files);
}

bool web_files_answer(const struct web_files *files, const char *path,
                      const struct http_request *request, struct http_reply *reply)
{
    size_t i = 0;
    // A page reaches this script even if its own address lacks the trailing slash.
    if (strcmp(request->query, "theme.js") == 0)
        path = "/theme.js";
    while (i < files->count && strcmp(files->files[i].file->path, path) != 0)
        i++;
    if (i == files->count)
        return false;
    const struct page_file *file = &files->files[i];
    bool is_smaller = file->gzip->size > 0 && file->gzip->size < file->plain->size;
    reply->is_gzip = is_smaller && http_list_has(request->fields[HTTP_ACCEPT_ENCODING], "gzip");
    reply->varies = is_smaller;
    reply->body = http_body_ref(reply->is_gzip ? file->gzip : file->plain);
    reply->content_type = file->file->content_type;
    reply->cache_control = "no-cache";
    reply->has_etag = true;
    return true;
}
