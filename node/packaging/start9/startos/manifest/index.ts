import { setupManifest } from '@start9labs/start-sdk'

export const manifest = setupManifest({
  id: 'shoal',
  title: 'shoal',
  license: 'MIT',
  packageRepo: 'https://shoal.example/source',
  upstreamRepo: 'https://shoal.example/source',
  marketingUrl: 'https://shoal.example',
  donationUrl: null,
  description: {
    short: 'Decentralized mining pool without an operator',
    long:
      'Your node connects to the nodes of other miners and agrees with them on everyone\'s work. ' +
      'Every block found pays all miners directly. Block templates come from your own Bitcoin node.',
  },
  volumes: ['main'],
  images: {
    // The published image of node/packaging/Dockerfile.
    shoal: { source: { dockerTag: 'shoal:0.10.0' }, arch: ['x86_64', 'aarch64'] },
  },
  dependencies: {
    bitcoind: {
      description: 'Provides block templates and accepts found blocks',
      optional: false,
      metadata: { title: 'Bitcoin', icon: 'assets/bitcoin.svg' },
    },
  },
})
