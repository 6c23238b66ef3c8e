/**
 * The record gateway, which serves the HTTP record API by routing requests to datanodes. It routes by views, which list
 * each shard's primary and replicas. A gateway inside the headnode gets the views directly; one inside the master
 * subscribes to them.
 */
import type { Route } from '../kit/http/http-types.ts';
import type { MetricsRegistry } from '../kit/metrics.ts';
import type { EdgeCount } from '../../shared/protocol/stream.ts';
import { DatanodeLinks, type LinkOptions } from './datanode-links.ts';
import { RecordClient } from './record-client.ts';
import { recordRoutes } from './record-routes.ts';
import { followViews } from './remote-views.ts';
import { RequestRecorder } from './request-recorder.ts';
import { RoutingClient } from './routing-client.ts';
import { ViewTable } from './view-table.ts';

/** Serves record requests. Requests that arrive before the shards' replica sets (views) are known wait for them. */
export class RecordGateway {
  /** Reads and writes records from within the process. */
  readonly client: RecordClient;
  readonly table = new ViewTable();
  readonly routes: Route[];
  readonly #links: DatanodeLinks;
  readonly #recorder: RequestRecorder;
  readonly #stopFollowing: () => void;

  /**
   * `headnode` is the address from which to fetch the shard views. The headnode's own gateway omits it, because the
   * headnode updates `table` directly.
   */
  constructor({ self, shim, clock, random, metrics }: LinkOptions & { metrics: MetricsRegistry }, headnode?: string) {
    const { table } = this;
    const { node } = self;
    const dialling = { self, shim, clock, random };
    const links = new DatanodeLinks(dialling);
    // Connect to the primaries before the first request needs them, and reconnect as soon as a view update arrives.
    table.onChange(() => {
      for (const primary of new Set(table.all().map((view) => view.primary))) {
        if (primary !== null && links.to(primary, table.addressOf(primary)) === null) links.wake(primary);
      }
    });
    this.#stopFollowing = headnode === undefined ? () => {} : followViews({ ...dialling, address: headnode, table });
    this.#links = links;
    this.#recorder = new RequestRecorder({ node, clock, random, metrics });
    this.client = new RecordClient(new RoutingClient({ node, table, links, clock, random }));
    this.routes = recordRoutes({ client: this.client, watch: this.#recorder, mode: () => table.mode });
  }

  /** Returns the cumulative request counts from clients to this node, and from this node to each datanode. */
  edges(): EdgeCount[] {
    return [this.#recorder.edge(), ...this.#links.edges()];
  }

  /** Returns latencies and traces of record requests since the last call. */
  take(): ReturnType<RequestRecorder['take']> {
    return this.#recorder.take();
  }

  close(): void {
    this.#stopFollowing();
    this.#links.close();
  }
}
