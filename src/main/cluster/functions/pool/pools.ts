/** The functions of a running cluster: their pools, what the master knows of them, and their workers' requests. */
import { json } from 'node:stream/consumers';
import { OrreryError } from '#protocol/errors.ts';
import type { FunctionsChange } from '#protocol/function-control.ts';
import type { FunctionLaunch, LoadReport } from '#protocol/functions.ts';
import { isBuiltInKind } from '#protocol/tasks.ts';
import { desiredNode } from '#core/cluster/reconcile/desired.ts';
import { KeyedMutex, pause } from '../../../shared/engine/concurrency.ts';
import type { NodeSpec } from '../../../shared/engine/engine.ts';
import type { Journal } from '../../../shared/store/journal.ts';
import { postJson } from '../../../shared/system/node-http.ts';
import { beginRemoval, type NodeRequestContext } from '../../supervisor/node-requests.ts';
import { publishedPorts } from '../../supervisor/node-spec.ts';
import type { ClusterSession } from '../../supervisor/session.ts';
import type { FunctionVersion } from '../code/function-version.ts';
import { isTransient } from '../transient.ts';
import { Pool } from './pool.ts';
import { serveTunnels, type TunnelHandler } from './tunnel-server.ts';

const RETRY_MS = 50;
const PROCESSES_MAX = 1_024;

export class Pools {
  /** Called after every reconciliation. */
  onChange = (): void => undefined;
  /** The file servers of the runs in progress, by run. */
  readonly runs = new Map<string, TunnelHandler>();
  readonly #context: NodeRequestContext;
  readonly #pools = new Map<string, Pool>();
  readonly #closing = new AbortController();
  readonly #announcing = new KeyedMutex();
  readonly #unsubscribe: () => void;
  #hasTunnels = false;

  constructor(session: ClusterSession, journal: Journal) {
    this.#context = { session, journal, actor: 'supervisor' };
    this.#unsubscribe = journal.onEvent(({ body }) => {
      // Not at once, because the other listeners have yet to get this event.
      if (body.type === 'node-failed' && body.code !== 'engine-unavailable' && body.code !== 'host-unavailable')
        queueMicrotask(() => this.#poolOf(body.node)?.reject(body.node, body.reason));
    });
  }

  /** Aborts when the cluster stops. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /** The function that was loaded last. *Spawn* and the autoscaler act on its pool. */
  get current(): string | undefined {
    return [...this.#pools.keys()].at(-1);
  }

  has(name: string): boolean {
    return this.#pools.has(name);
  }

  isExtra(node: string): boolean {
    return this.#poolOf(node)?.isExtra(node) === true;
  }

  /** Adds a pool without workers. It is named after the function's file, with a number if that kind exists. */
  add(version: FunctionVersion): Pool {
    const stem = version.launch.file
      .replace(/(?<=.)\.[^.]*$/, '')
      .replace(/[^\w.-]/g, '_')
      .slice(0, 32);
    let name = stem;
    for (let number = 2; isBuiltInKind(name) || this.#pools.has(name); number++) name = `${stem}-${number}`;
    const pool = new Pool(name, version, this.#context);
    this.#pools.set(name, pool);
    const master = () => this.#context.session.control('master');
    if (!this.#hasTunnels) serveTunnels(master, this.#serve, this.signal).catch(() => undefined);
    this.#hasTunnels = true;
    return pool;
  }

  /** Its workers finish their tasks, and are then removed. */
  async remove(pool: Pool): Promise<void> {
    pool.close();
    this.#pools.delete(pool.name);
    this.#context.session.wake();
    await this.announce();
  }

  /** Tells the master which functions and runs exist. Waits for the master, but not beyond the end of the cluster. */
  announce(): Promise<void> {
    return this.#announcing.run('', async () => {
      while (!this.signal.aborted) {
        const change: FunctionsChange = { names: [...this.#pools.keys()], runs: [...this.runs.keys()] };
        try {
          await postJson(this.#context.session.control('master'), '/control/functions', change);
          return;
        } catch (error) {
          if (!isTransient(error)) throw error;
          await pause(RETRY_MS, this.signal);
        }
      }
    });
  }

  /** Also removes the workers of functions that are not loaded, such as those of a panel that has crashed. */
  reconcile(): void {
    const { session, journal } = this.#context;
    if (session.state.stopping || session.state.engineLost) return;
    for (const { node, function: name } of session.state.desired.nodes)
      if (name !== undefined && !this.#pools.has(name)) beginRemoval(this.#context, node);
    for (const pool of this.#pools.values()) pool.reconcile(journal.snapshot().nodes, session.isScaled(pool.name));
    this.onChange();
  }

  /** Adds its function, if any, to the specification of a node that is being launched. */
  async equip(spec: NodeSpec): Promise<NodeSpec> {
    const pool = this.#poolOf(spec.node);
    if (pool === undefined) return spec;
    const { state, engine } = this.#context.session;
    const { id, launch, image, memoryBytes } = pool.launch(spec.node);
    const master = { ...state.ref('master', 'master'), publish: publishedPorts(state.file, 'master') };
    const { name, servesBuiltIns } = pool;
    const value: FunctionLaunch = {
      ...launch,
      name,
      version: id,
      servesBuiltIns,
      relay: await engine.address(master, 'http'),
    };
    return {
      ...spec,
      env: { ...spec.env, ORRERY_FUNCTION: JSON.stringify(value), ORRERY_CONCURRENCY: '1' },
      limits: { ...spec.limits, memoryBytes, pids: PROCESSES_MAX },
      ...(image !== null && { function: image }),
    };
  }

  close(): void {
    this.#closing.abort(new OrreryError('no-cluster'));
    this.#unsubscribe();
    for (const pool of this.#pools.values()) pool.close();
  }

  #poolOf(node: string): Pool | undefined {
    return this.#pools.get(desiredNode(this.#context.session.state.desired, node)?.function ?? '');
  }

  readonly #serve: TunnelHandler = async ([subject, id = '', ...rest], request) => {
    if (subject === 'loaded') {
      const report = (await json(request)) as LoadReport;
      return String(this.#poolOf(report.node)?.admit(report) === true);
    }
    const content =
      subject === 'code'
        ? [...this.#pools.values()].map((pool) => pool.archiveOf(id)).find(Boolean)
        : await this.runs.get(id)?.(rest, request);
    if (content === undefined) throw new Error('Orrery no longer needs this');
    return content;
  };
}
