// The keys of `shoal top`.
#include "node/cli/show/top_parts.h"

static enum top_action go_to(struct top *top, enum top_screen view)
{
    top->view = view;
    top->scroll = 0;
    return TOP_REQUEST;
}

static enum top_action scroll_by(struct top *top, long rows)
{
    long to = (long)top->scroll + rows;
    top->scroll = to < 0 ? 0 : (size_t)to < top->scroll_most ? (size_t)to : top->scroll_most;
    return TOP_DRAW;
}

static enum top_action sort_by_next(struct top *top, bool is_forward)
{
    struct text_table *table = top_table(top, false);
    size_t count = table == nullptr ? 0 : text_table_columns(table);
    size_t *sort = &top->sorts[top->view];
    text_table_free(table);
    if (count == 0)
        return TOP_NOTHING;
    if (*sort == UNSORTED)
        *sort = is_forward ? 0 : count - 1;
    else
        *sort = (*sort + (is_forward ? 1 : count - 1)) % count;
    return TOP_DRAW;
}

static enum top_action type_letter(struct top *top, uint8_t key)
{
    for (size_t i = 0; i < VIEWS_COUNT; i++) {
        if (key == (uint8_t)top_views[i].key || key == '1' + i)
            return go_to(top, (enum top_screen)i);
    }
    switch (key) {
    case 'q':
    case 'Q':
    case 3: // Ctrl-C
        return TOP_QUIT;
    case 26: // Ctrl-Z
        return TOP_SUSPEND;
    case 12: // Ctrl-L
        top->is_blank = true;
        return TOP_DRAW;
    case '?':
        return go_to(top, VIEW_KEYS);
    case '\t':
        return go_to(top, (enum top_screen)((top->view + 1u) % VIEWS_COUNT));
    case '>':
    case '.':
        return sort_by_next(top, true);
    case '<':
    case ',':
        return sort_by_next(top, false);
    case 'r':
        top->is_reversed[top->view] = !top->is_reversed[top->view];
        return TOP_DRAW;
    case 'j':
        return scroll_by(top, 1);
    case 'k':
        return scroll_by(top, -1);
    case ' ':
        return scroll_by(top, (long)top->rows / 2);
    default:
        return TOP_NOTHING;
    }
}

// keys: the bytes after "ESC [" or "ESC O".
static enum top_action type_sequence(struct top *top, const uint8_t *keys, size_t size)
{
    long page = (long)top->rows / 2;
    uint8_t last = keys[size - 1];
    if (last == '~')
        last = keys[0];
    switch (last) {
    case 'A':
        return scroll_by(top, -1);
    case 'B':
        return scroll_by(top, 1);
    case '5':
        return scroll_by(top, -page);
    case '6':
        return scroll_by(top, page);
    case 'H':
    case '1':
        return scroll_by(top, -(long)top->scroll);
    case 'F':
    case '4':
        return scroll_by(top, (long)top->scroll_most);
    case 'C':
        return go_to(top, (enum top_screen)((top->view + 1u) % VIEWS_COUNT));
    case 'D':
        return go_to(top, (enum top_screen)((top->view + VIEWS_COUNT - 1u) % VIEWS_COUNT));
    default:
        return TOP_NOTHING;
    }
}

// The length of a sequence after "ESC [" or "ESC O": it ends with a letter or ~.
static size_t sequence_size(const uint8_t *keys, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (keys[i] >= 0x40 && keys[i] <= 0x7e)
            return i + 1;
    }
    return size;
}

enum top_action top_type(struct top *top, const uint8_t *keys, size_t size)
{
    enum top_action action = TOP_NOTHING;
    for (size_t i = 0; i < size && action != TOP_QUIT;) {
        enum top_action next = TOP_NOTHING;
        bool is_sequence =
            keys[i] == 0x1b && i + 2 < size && (keys[i + 1] == '[' || keys[i + 1] == 'O');
        if (is_sequence) {
            size_t taken = sequence_size(keys + i + 2, size - i - 2);
            next = type_sequence(top, keys + i + 2, taken);
            i += 2 + taken;
        } else {
            next = type_letter(top, keys[i]);
            i++;
        }
        action = next > action ? next : action;
    }
    return action;
}
