import type { MasterOutbox } from '../../master/decisions/outbox.ts';
import { MasterRig } from '../../master/master.testing.ts';
import { WebhookWorkers, type WebhookAssignment, type HealthCheck } from './webhooks-core.ts';

/** Test harness: a master with webhook workers, whose calls are recorded for inspection. */
export class WebhookRig extends MasterRig {
  readonly #checks: HealthCheck[] = [];
  readonly #assignments: WebhookAssignment[] = [];
  workers = new WebhookWorkers({ check: () => {}, assign: () => {} });

  override boot(): void {
    super.boot();
    this.workers = new WebhookWorkers({
      check: (check) => void this.#checks.push(check),
      assign: (assignment) => void this.#assignments.push(assignment),
    });
    this.state.external.push(this.workers);
    this.decide((out) => this.workers.restore(out));
  }

  decide(decide: (out: MasterOutbox) => void): void {
    this.feed({ kind: 'decide', decide });
  }

  result(request: number, task: string, result: string): void {
    this.decide((out) => this.workers.takeResult(out, request, task, result));
  }

  /** Returns and clears the health checks requested since the last call. */
  takeChecks(): HealthCheck[] {
    return this.#checks.splice(0);
  }

  /** Returns the tasks sent to webhook workers since the last call and discards other effects. */
  takeWebhookAssignments(): WebhookAssignment[] {
    this.performed = [];
    return this.#assignments.splice(0);
  }
}
