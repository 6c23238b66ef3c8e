/** Without a route, a call to the outside fails before it sends a packet, so the tap could not report it. */
import { RawSocket } from './libc.ts';
import { attribute, NLM_F_CREATE, NLM_F_REQUEST } from './netlink.ts';

const [AF_INET, AF_NETLINK, SOCK_RAW, NETLINK_ROUTE] = [2, 16, 3, 0];
const [RTM_NEWROUTE, NLM_F_EXCL, RTA_GATEWAY] = [24, 0x200, 5];
/** `struct rtmsg`: no prefix, the main table, a static route, universal scope, unicast, and no flags. */
const ROUTE = [AF_INET, 0, 0, 0, 254, 4, 0, 1, 0, 0, 0, 0];

/** Adds a default route unless there is one. The kernel takes the first of `nextHops` that is in one of the container's networks. */
export function addDefaultRoute(nextHops: readonly string[]): void {
  const socket = new RawSocket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
  try {
    for (const address of nextHops) {
      const gateway = attribute(RTA_GATEWAY, Uint8Array.from(address.split('.'), Number));
      const request = Buffer.concat([Buffer.alloc(16), Buffer.from(ROUTE), gateway]);
      request.writeUInt32LE(request.length, 0);
      request.writeUInt16LE(RTM_NEWROUTE, 4);
      request.writeUInt16LE(NLM_F_REQUEST | NLM_F_CREATE | NLM_F_EXCL, 6);
      socket.send(request);
    }
  } finally {
    socket.close();
  }
}
