import { IMPOSSIBLE, VersionGraph, VersionInfo } from '@start9labs/start-sdk'
import { setInterfaces } from './interfaces'
import { sdk } from './sdk'
import { createSetupCode, showSetupCode } from './setupCode'

const current = VersionInfo.of({
  version: '0.10.0:0',
  releaseNotes: { en_US: 'See the upgrade notes in the manual.' },
  migrations: { up: async () => {}, down: IMPOSSIBLE },
})
export const versionGraph = VersionGraph.of({ current, other: [] })

// Each major version of Bitcoin Core got the volume "public" in a release of its own.
const versionRange =
  '(>=28.4:42 && <29:0) || (>=29.5:4 && <30:0) || (>=30.4:4 && <31:0) || >=31.2:4'
export const setDependencies = sdk.setupDependencies(async () => ({
  bitcoind: { kind: 'running', versionRange, healthChecks: ['bitcoind'] },
}))

export const actions = sdk.Actions.of().addAction(showSetupCode)
export const { createBackup, restoreInit } = sdk.setupBackups(async () =>
  sdk.Backups.ofVolumes('main'),
)
export const init = sdk.setupInit(
  restoreInit,
  versionGraph,
  setInterfaces,
  setDependencies,
  actions,
  createSetupCode,
)
export const uninit = sdk.setupUninit(versionGraph)
