/** A simulated operator, who redrives failed tasks and changes balancer and autoscaler settings under load. */
import { BALANCER_POLICIES, SHEDDING } from '../../shared/protocol/balancing.ts';
import type { SimMasterRequest } from './adapters/master.ts';
import { MasterClient } from './master-client.ts';

export class Operator extends MasterClient {
  protected act(): void {
    const request = this.#draw();
    this.request(request, ({ outcome }) => {
      if (outcome === 'answered') this.count(request.t === 'redrive' ? 'redrives' : 'settings');
    });
  }

  #draw(): SimMasterRequest {
    const { random } = this;
    if (random.chance(0.5)) return { t: 'redrive', preview: random.chance(0.2), ids: null, filter: {} };
    if (random.chance(0.3)) return { t: 'set-autoscaler', change: { thresholdMs: 250 * (1 + random.integer(8)) } };
    const [policy = 'pull', shed = 'all'] = [random.pick(BALANCER_POLICIES), random.pick(SHEDDING)];
    return { t: 'set-balancer', change: { policy, shed } };
  }
}
