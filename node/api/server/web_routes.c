#include "node/api/server/web_routes.h"

#include "node/api/actions/access.h"
#include "node/api/actions/action.h"
#include "node/api/documents/table.h"
#include "node/api/routing/openapi.h"
#include "node/api/server/web_backup.h"
#include "node/api/server/web_changes.h"
#include "node/api/server/web_events.h"
#include "node/api/server/web_login.h"
#include "node/api/server/web_restore.h"

static const struct api_route *single_route(size_t i)
{
    static const struct api_route *const routes[] = {&web_changes_route, &web_events_route,
                                                     &openapi_route, &web_backup_route,
                                                     &web_restore_route};
    return i < sizeof(routes) / sizeof(routes[0]) ? routes[i] : nullptr;
}

const struct api_route *web_route_get(size_t i)
{
    static api_route_list *const tables[] = {document_route, single_route, web_login_route,
                                             access_action_route, action_route};
    for (size_t table = 0; table < sizeof(tables) / sizeof(tables[0]); table++) {
        const struct api_route *route;
        for (size_t row = 0; (route = tables[table](row)) != nullptr; row++) {
            if (route->path != nullptr && i-- == 0)
                return route;
        }
    }
    return nullptr;
}
