#include "node/notify/detectors/open_news.h"
#include <string.h>

struct open_block *open_news_get(struct open_news *news, const struct hash256 *id)
{
    for (size_t i = news->count; i > 0; i--) {
        if (hash_equal(&news->blocks[i - 1].id, id))
            return &news->blocks[i - 1];
    }
    if (news->count == OPEN_NEWS_MAX)
        memmove(&news->blocks[0], &news->blocks[1], --news->count * sizeof(news->blocks[0]));
    news->blocks[news->count] = (struct open_block){.id = *id};
    return &news->blocks[news->count++];
}

bool open_news_has_payment(const struct open_news *news, const struct hash256 *id)
{
    for (size_t i = 0; i < news->count; i++) {
        if (hash_equal(&news->blocks[i].id, id))
            return news->blocks[i].is_payment_reported;
    }
    return false;
}

void open_news_fields(struct codec *codec, struct open_news *news)
{
    codec_bool(codec, "has_begun", &news->has_begun);
    codec_u64(codec, "find_number", &news->find_number);
    codec_count(codec, "blocks", &news->count, OPEN_NEWS_MAX);
    for (size_t i = 0; i < news->count; i++) {
        codec_hash(codec, "id", &news->blocks[i].id);
        codec_bool(codec, "is_found_here", &news->blocks[i].is_found_here);
        codec_bool(codec, "is_payment_reported", &news->blocks[i].is_payment_reported);
    }
}
