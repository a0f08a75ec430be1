// Pages of earlier releases stay open during an upgrade, and import this address on demand.
export { ConnectForm } from './connect/form.js';
