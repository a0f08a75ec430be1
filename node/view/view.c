#include "node/view/view.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/view/state.h"

struct view *view_new(struct mining *mining, const struct node_upgrade *upgrade)
{
    struct view *view = memory_new(1, sizeof(*view));
    *view = (struct view){.config = mining->core->config,
                          .pool = mining->core->pool,
                          .core = mining->core,
                          .books = mining->books,
                          .mining = mining,
                          .upgrade = upgrade};
    return view;
}

void view_free(struct view *view)
{
    free(view);
}

struct now view_now(const struct view *view)
{
    return net_loop_now(view->core->loop);
}
