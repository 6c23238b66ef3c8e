/** Keeps the master informed of this machine's IP addresses, which change when a laptop switches networks. */
import { networkInterfaces } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { ownAddresses } from '#protocol/own-addresses.ts';
import { postJson, type ControlEndpoint } from '../../shared/system/node-http.ts';

export class HostAddresses {
  readonly #master: () => ControlEndpoint;
  /** Null if the master may lack them. */
  #sent: string[] | null = null;

  constructor(master: () => ControlEndpoint) {
    this.#master = master;
  }

  /** Sends them if they have changed, or if the last request failed. */
  send(): void {
    if (!isDeepStrictEqual(ownAddresses(networkInterfaces()), this.#sent)) this.resend();
  }

  resend(): void {
    const addresses = ownAddresses(networkInterfaces());
    this.#sent = addresses;
    postJson(this.#master(), '/control/host-addresses', { addresses }).catch(() => (this.#sent = null));
  }
}
