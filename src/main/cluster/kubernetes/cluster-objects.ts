/** Creates, counts and deletes a cluster's objects, always by Orrery's labels. */
import type { KubernetesObject } from '@kubernetes/client-node';
import { OrreryError } from '#protocol/errors.ts';
import { pause, Semaphore, settleAll } from '../../shared/engine/concurrency.ts';
import type { Leftovers } from '../../shared/engine/engine.ts';
import { checkName, type LabelKeys } from '../../shared/engine/engine-names.ts';
import { nullIfStatus, type ApiClient } from './api-client.ts';

const POLL_MS = 200;
const DELETIONS_MAX = 8;
export const REMOVAL_LIMIT_MS = 120_000;

export type Resource = 'pods' | 'persistentvolumeclaims' | 'services' | 'secrets';
export type Selection = { cluster?: string | undefined; node?: string };
type Identity = { name?: string; uid?: string };
type NewObject = { metadata: { name: string; labels: Record<string, string> } } & Record<string, unknown>;

/** Requires the run label: exported manifests also have the cluster label, but are the user's. */
export function selectorOf(keys: LabelKeys, { cluster, node }: Selection): string {
  return [
    keys.run,
    cluster === undefined ? keys.cluster : `${keys.cluster}=${checkName('cluster', cluster)}`,
    ...(node === undefined ? [] : [`${keys.node}=${checkName('node', node)}`]),
  ].join(',');
}

export class ClusterObjects {
  readonly #api: ApiClient;
  readonly #keys: LabelKeys;
  readonly #deletions = new Semaphore(DELETIONS_MAX);

  constructor(api: ApiClient, keys: LabelKeys) {
    this.#api = api;
    this.#keys = keys;
  }

  /** Creates an object unless the cluster has it already, and returns it. Rejects if the name is someone else's. */
  async ensure<Result extends KubernetesObject>(resource: Resource, body: NewObject): Promise<Result> {
    const created = await this.#api.request<Result>('POST', resource, { body }).catch(nullIfStatus(409));
    if (created !== null) return created;
    const { name, labels } = body.metadata;
    const existing = await this.#api.request<Result>('GET', `${resource}/${name}`);
    const { [this.#keys.cluster]: cluster, [this.#keys.run]: run } = existing.metadata?.labels ?? {};
    if (cluster === labels[this.#keys.cluster] && run !== undefined) return existing;
    throw new OrreryError('engine-failed', { reason: `${resource}/${name} exists and was not created by Orrery` });
  }

  /**
   * Requests the deletion of each object, and returns their UIDs. Kubernetes would delete a collection one object at a
   * time, in a request that outlasts its timeout in a large cluster.
   */
  async delete(resource: Resource, selection: Selection): Promise<string[]> {
    const objects = (await this.#list(resource, selection)).map(({ metadata = {} }) => metadata);
    await settleAll(objects.map((object) => this.deleteOne(resource, object, 1)));
    return objects.flatMap(({ uid }) => uid ?? []);
  }

  /** A grace period of 1 s is the shortest with which a pod stays until its kubelet has confirmed its end. */
  async deleteOne(resource: Resource, { name, uid }: Identity, gracePeriodSeconds: 0 | 1): Promise<void> {
    const body = { gracePeriodSeconds, preconditions: { uid } };
    await this.#deletions.run(() =>
      this.#api.request('DELETE', `${resource}/${name}`, { body }).catch(nullIfStatus(404, 409)),
    );
  }

  /** Waits until the claims are gone, because a pod cannot use one that is being deleted. */
  async deleteClaims(selection: Selection): Promise<void> {
    await this.delete('persistentvolumeclaims', selection);
    const endMs = performance.now() + REMOVAL_LIMIT_MS;
    while ((await this.#list('persistentvolumeclaims', selection)).length > 0 && performance.now() < endMs)
      await pause(POLL_MS);
  }

  /** The Services of a cluster count as its one network. */
  async count(selection: Selection): Promise<Leftovers> {
    const [pods, services, claims] = await Promise.all([
      this.#list('pods', selection),
      this.#list('services', selection),
      this.#list('persistentvolumeclaims', selection),
    ]);
    const clusters = new Set(services.map(({ metadata }) => metadata?.labels?.[this.#keys.cluster]));
    return { nodes: pods.length, networks: clusters.size, volumes: claims.length };
  }

  async #list(resource: Resource, selection: Selection): Promise<KubernetesObject[]> {
    const query = { labelSelector: selectorOf(this.#keys, selection) };
    return (await this.#api.request<{ items: KubernetesObject[] }>('GET', resource, { query })).items;
  }
}
