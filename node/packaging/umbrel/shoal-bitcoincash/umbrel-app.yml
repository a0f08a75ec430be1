manifestVersion: 1
id: shoal-bitcoincash
storage:
  dataRoot: data
category: crypto
name: shoal for Bitcoin Cash
version: "0.10.0"
tagline: Mine together, without a pool operator
description: >-
  On the first start, the app asks for a code: it is the password that Umbrel shows for this app. Leave the field
  for a new password empty. Later, sign in as admin with Umbrel's password for the app to change settings.


  shoal is a decentralized mining pool. Your node connects to the nodes of other miners, agrees with them on
  everyone's work, and every block found pays all miners directly. There is no operator, no account and no
  balance to withdraw.


  - Join the public pool of your coin, join friends by an invitation, or create your own pool

  - Block templates come from your own Bitcoin Cash node; while it syncs, other nodes can lend theirs

  - Hashrate, workers and expected payouts on one page, also on your phone


  Connect miners to the address that the app shows after its first start, with your Bitcoin Cash address as user
  name.
releaseNotes: ""
developer: The shoal developers
website: https://shoal.example
dependencies:
  - bitcoin-cash-node
repo: https://shoal.example/source
support: https://shoal.example/support
port: 3359
icon: https://shoal.example/raw/HEAD/node/web/icon.svg
gallery:
  - https://shoal.example/raw/HEAD/docs/pictures/dashboard.png
path: ""
defaultUsername: admin
defaultPassword: ""
deterministicPassword: true
submitter: The shoal developers
submission: https://shoal.example/source
