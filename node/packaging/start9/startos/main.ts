import { T } from '@start9labs/start-sdk'
import { minersAddress } from './interfaces'
import { ports, sdk } from './sdk'
import { store } from './setupCode'

const DATA = '/var/lib/shoal'
const BITCOIND = '/mnt/bitcoind'

// The part of the manifest of bitcoin-core-startos that all versions of our range have.
type BitcoinManifest = T.SDKManifest & { id: 'bitcoind'; volumes: ['public'] }

export const main = sdk.setupMain(async ({ effects }) => {
  const setupCode = await store.read((s) => s.setupCode).const(effects)
  const daemon = await sdk.host
    .getBridgeAddress(effects, {
      packageId: 'bitcoind',
      hostId: 'rpc',
      internalPort: 8332,
      ssl: false,
    })
    .const()
  const miners = await minersAddress(effects)
  const mounts = sdk.Mounts.of()
    .mountVolume({ volumeId: 'main', subpath: null, mountpoint: DATA, readonly: false })
    // Has a copy of bitcoind's cookie. Never mount its volume "main", which has the wallets.
    .mountDependency<BitcoinManifest>({
      dependencyId: 'bitcoind',
      volumeId: 'public',
      subpath: null,
      mountpoint: BITCOIND,
      readonly: true,
    })

  return sdk.Daemons.of(effects).addDaemon('node', {
    subcontainer: sdk.SubContainer.of(effects, { imageId: 'shoal' }, mounts, 'node'),
    exec: {
      command: ['shoal', 'node'],
      user: 'root', // owner of both volumes
      env: {
        SHOAL_DATA: DATA,
        SHOAL_SETUP: '1',
        SHOAL_SETUP_CODE: setupCode ?? '',
        // Unknown until bitcoind runs, which starts this function again.
        ...(daemon && { SHOAL_DAEMON: `http://${daemon}` }),
        SHOAL_DAEMON_COOKIE: `${BITCOIND}/.cookie`,
        SHOAL_HTTP_LISTEN: `0.0.0.0:${ports.dashboard}`,
        SHOAL_STRATUM_LISTEN: `0.0.0.0:${ports.miners}`,
        ...(miners && { SHOAL_STRATUM_ADDRESS: miners }),
        SHOAL_UPNP: '0', // StartOS forwards ports itself
      },
    },
    ready: {
      display: 'Dashboard',
      fn: () =>
        sdk.healthCheck.checkPortListening(effects, ports.dashboard, {
          successMessage: 'The dashboard is ready',
          errorMessage: 'The dashboard is not ready',
        }),
    },
    requires: [],
  })
})
