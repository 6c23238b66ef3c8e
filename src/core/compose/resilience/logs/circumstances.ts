/** What accompanied a weak spot. It decides no verdict. These types are stored and printed as JSON, so they hold no log text. */

/** A log entry that normal operation did not have. */
export type LogLine = {
  /** The key of its text in `LogTexts`. */
  key: string;
  service: string;
  /** In ms since the fault began, like the steps of the evidence. */
  atMs: number;
  /** `file:line`. The file is an absolute path on the host if the project's folders have it, and otherwise as it was logged. */
  source?: string;
  /** Set if all frames of its stack trace are in libraries, to the one that called the others. */
  library?: string;
  /** An error code, such as `ECONNRESET`. */
  code?: string;
};

/** The texts of log lines by key. They may hold secrets, so they stay in memory; a replay or a stored report has none. */
export type LogTexts = Readonly<Record<string, string>>;

/** A call whose cut led to a weak spot, for `count` of the `total` writes in which it was cut. */
export type CutPoint = {
  name: string;
  /** `request`: the callee never got the call. `response`: it served the call, and the caller did not learn that. */
  lost: 'request' | 'response';
  /** The last call before it that made a change permanent. */
  after?: string;
  count: number;
  total: number;
};

export type Circumstances = {
  /** The most relevant first. Empty if the caller logged nothing unusual; missing if its log was not read. */
  log?: LogLine[];
  /** The callee's error codes that normal operation did not have, such as `NOSCRIPT`. */
  codes?: string[];
  cuts?: CutPoint[];
  /** Set if the callee responded to all of the caller's last calls after the fault. */
  isReconnected?: true;
  /** Only in stored results of the audit. Set if no write request waits for the caller. `takes-jobs`: it fetches its jobs over this connection. */
  worker?: 'takes-jobs' | 'runs-jobs';
  /** Likewise: the place that lacks writes, and one that has them. `isOneStore`: the request writes both, in one store. */
  split?: { missing: string; kept: string; isOneStore: boolean };
  /** Set if the service logged that it was stopping. */
  beganToStop?: true;
  /** Set if an init process passes the stop signal on to it. */
  hasInit?: true;
};
