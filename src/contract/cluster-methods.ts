/** RPC methods for the built-in cluster: its tasks, settings, records and weather lookups. */
import { z } from 'zod';
import { autoscalerBody, type AutoscalerSnapshot } from '#protocol/autoscaler.ts';
import { balancerBody, type BalancerParameters } from '#protocol/balancing.ts';
import {
  detectorBody,
  linesBody,
  type LineSettings,
  type RecoveryResponse,
  unsafeRecoveryBody,
  type VerifyResponse,
  verifyBody,
} from '#protocol/control.ts';
import { type OrderSettings, orderSettingsBody } from '#protocol/external.ts';
import type { BulkResult, RecordListResponse } from '#containers/cluster/protocol/records.ts';
import type { DetectorParameters } from '#protocol/stream.ts';
import {
  type AttemptsResponse,
  type BatchView,
  type RedriveResponse,
  redriveBody,
  type TaskView,
} from '#protocol/tasks.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { functionMethods } from './function-schema.ts';
import * as inputs from './inputs.ts';
import { kubernetesChoice, type KubernetesState } from './kubernetes-schema.ts';
import { call, nothing } from './methods.ts';
import * as weather from './weather-schema.ts';

const oneRecord = z.strictObject({ key: z.string().min(1).max(2_048) });
const detectorInput = detectorBody.extend({ monitor: z.enum(['master', 'headnode']).default('master') });

export type RecordRead = { key: string; version: number; value: string; contentType: string; replicas: string[] };

export const clusterMethods = {
  ...functionMethods,

  'tasks.calculate': call<UserRequest>()(z.strictObject({ expression: z.string().min(1).max(1_000) })),
  /** Returns a page of the tasks that match a filter, newest first. */
  'tasks.search': call<TaskView[]>()(inputs.taskSearch),
  /** Returns the attempts to run a task, oldest first. */
  'tasks.attempts': call<AttemptsResponse>()(inputs.taskIdInput),
  /** Retries failed tasks; with `preview`, only lists them. */
  'tasks.redrive': call<RedriveResponse>()(redriveBody),
  /** Lists task batches, newest first. */
  'tasks.batches': call<BatchView[]>()(inputs.batchQuery),
  /** Submits a batch of tasks. Resolves when the whole batch is stored durably. */
  'tasks.submit-batch': call<BatchView>()(inputs.batchInput),

  /** Enables, disables or reconfigures the autoscaler at run time; returns its state. */
  'autoscaler.set': call<AutoscalerSnapshot>()(autoscalerBody),
  /** Reconfigures a monitor's failure detector at run time; returns all its parameters. */
  'detector.set': call<DetectorParameters>()(detectorInput),
  /** Changes how fruit-salad orders are processed; returns the resulting settings. An empty input only reads them. */
  'orders.set': call<OrderSettings>()(orderSettingsBody),
  /** Sets whether a `quit` command on the line-based TCP port stops the cluster; returns the resulting settings. */
  'lines.set': call<LineSettings>()(linesBody),
  /** Reconfigures the master's load balancer at run time; returns all its parameters. */
  'balancer.set': call<BalancerParameters>()(balancerBody),

  'records.put': call<UserRequest>()(inputs.recordWrite),
  'records.get': call<UserRequest & { record: RecordRead | null }>()(oneRecord),
  'records.delete': call<UserRequest>()(inputs.recordDelete),
  'records.list': call<RecordListResponse>()(inputs.recordQuery),
  /**
   * Returns a record with its content, or null if it does not exist. Unlike `records.get`, this call is not recorded in
   * the journal.
   */
  'records.read': call<inputs.RecordContent | null>()(oneRecord),
  /** The current version of each key, in order; null for a missing record. */
  'records.versions': call<(number | null)[]>()(inputs.recordKeys),
  /** Bulk write; one result per record, in order. */
  'records.import': call<BulkResult[]>()(inputs.recordBulk),

  /** Verifies the replicas of a record or a shard now. */
  'store.verify': call<VerifyResponse>()(verifyBody),
  /**
   * Recovers the record store from the surviving replicas, at the risk of losing writes. With `preview`, only reports
   * the expected loss.
   */
  'store.recover': call<RecoveryResponse>()(unsafeRecoveryBody),

  /**
   * Returns the current weather of a place. If the cluster rejects the lookup, the result has a `refusal`; nothing is
   * thrown.
   */
  'weather.look-up': call<weather.WeatherLookupResult>()(weather.weatherLookupInput),
  'weather.history': call<weather.WeatherHistory>()(weather.weatherHistoryQuery),
  /** The cities that have been looked up, the most recent first. */
  'weather.seen': call<weather.WeatherSeen[]>()(nothing),
  'weather.state': call<weather.WeatherOverview>()(nothing),

  /** Reads the kubeconfig and the saved choice. Sends no request to any cluster. */
  'kubernetes.read': call<KubernetesState>()(nothing),
  'kubernetes.choose': call<KubernetesState>()(kubernetesChoice),
  /** Runs the checks of `orrery doctor --engine kubernetes`. */
  'kubernetes.examine': call<MachineCheck[]>()(nothing),
} as const;
