/** Test helpers that send requests at a steady rate and inspect the workers. */

/** Each request takes `serviceMs` on a worker. `stop` resolves with the status of every response. */
export function steadyLoad(master: string, perSecond: number, serviceMs: number): { stop(): Promise<number[]> } {
  const statuses: Promise<number>[] = [];
  const timer = setInterval(() => statuses.push(work(master, serviceMs)), 1_000 / perSecond);
  return {
    stop() {
      clearInterval(timer);
      return Promise.all(statuses);
    },
  };
}

/** Submits one task that takes `serviceMs`. Resolves with the response status, or 0 if there was no response. */
export async function work(master: string, serviceMs: number): Promise<number> {
  const body = JSON.stringify({ kind: 'work', payload: { serviceMs } });
  try {
    const response = await fetch(`${master}/submit-task?wait=120s`, { method: 'POST', body });
    await response.arrayBuffer();
    return response.status;
  } catch {
    return 0;
  }
}

export async function busyWorkers(master: string): Promise<number> {
  const slaves = (await (await fetch(`${master}/slaves`)).json()) as Record<string, { status: string }>;
  return Object.values(slaves).filter(({ status }) => status === 'busy').length;
}

/** Worker counts by health, as the master sees them. */
export async function membersByHealth(master: string): Promise<Record<string, number>> {
  const { members } = (await (await fetch(`${master}/health`)).json()) as { members: Record<string, number> };
  return members;
}
