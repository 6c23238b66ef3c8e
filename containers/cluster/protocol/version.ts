/**
 * Version of the frame protocol between nodes. A node rejects a peer with a different version, and the error names both
 * versions.
 */
export const FRAMES_VERSION = 4;
/**
 * Version of the event stream from the master and headnode to the panel. It is separate from FRAMES_VERSION, because a
 * newer panel may connect to a running cluster that an earlier release started.
 */
export const STREAM_VERSION = 3;
