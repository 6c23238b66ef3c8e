/** Registration of a webhook worker in the log. A worker registers once, and the registration survives restarts. */
export type WebhookRow = {
  /** Id assigned by the master. */
  node: string;
  /** URL as registered. webhook-url.ts translates it for calls from the master. */
  url: string;
  registeredAtMs: number;
  /** Whether /health reported the id once it was assigned. Absent in older logs. */
  knowsId?: boolean;
};
