// Rendezvous in the mainline DHT.
#include "node/mining/swarm/swarm_state.h"
#include "sharechain/pool_built_in.h"

bool swarm_wants_rendezvous(const struct config *config, const struct pool *pool)
{
    return config->rendezvous == CONFIG_AUTO ? pool_is_built_in(pool)
                                             : config->rendezvous == CONFIG_ON;
}
