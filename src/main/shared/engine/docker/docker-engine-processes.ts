/** Reads what runs in a container. */
import { addAbortSignal } from 'node:stream';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import type { DockerClient } from './docker-engine-client.ts';

type ContainerProcess = { pid: number; parent: number; commandLine: string };

const OUTPUT_LIMIT_MS = 10_000;
const LIST_COMMAND_LINES = 'for process in /proc/[0-9]*; do cat "$process/cmdline" 2>/dev/null && echo; done';

const processList = z.object({ Titles: z.array(z.string()).optional(), Processes: z.array(z.array(z.string())) });

export class DockerProcesses {
  readonly #client: DockerClient;

  constructor(client: DockerClient) {
    this.#client = client;
  }

  async list(node: string, id: string): Promise<ContainerProcess[]> {
    const { docker, call } = this.#client;
    const { Titles = [], Processes } = processList.parse(await call(docker.getContainer(id).top(), { node }));
    return Processes.map((columns) => ({
      pid: Number(columns[Titles.indexOf('PID')]),
      parent: Number(columns[Titles.indexOf('PPID')]),
      commandLine: columns.at(-1) ?? '',
    }));
  }

  /** Runs a short command in a container and returns its output. */
  async readOutput(node: string, id: string, command: string[]): Promise<string> {
    const { docker, call } = this.#client;
    // Request a TTY, so that the engine sends plain output without the headers that separate stdout from stderr.
    const exec = await call(docker.getContainer(id).exec({ Cmd: command, AttachStdout: true, Tty: true }), { node });
    const output = await call(exec.start({ Tty: true }), { node });
    return text(addAbortSignal(AbortSignal.timeout(OUTPUT_LIMIT_MS), output));
  }

  /**
   * The command lines of a container's processes, which can hold secrets. An engine without control groups cannot list
   * them; then the container's shell does, and without a shell only the main command is known.
   */
  async commandLines(node: string, id: string): Promise<string[]> {
    const processes = await this.list(node, id).catch(() => null);
    if (processes !== null) return processes.map(({ commandLine }) => commandLine);
    const { docker, call } = this.#client;
    const { Path, Args } = await call(docker.getContainer(id).inspect(), { node });
    const output = await this.readOutput(node, id, ['/bin/sh', '-c', LIST_COMMAND_LINES]).catch(() => '');
    // Only a command line has null bytes, unlike the complaint about a missing shell.
    const listed = output.split('\r\n').filter((line) => line.includes('\0') && !line.includes(LIST_COMMAND_LINES));
    return listed.length > 0 ? listed.map((line) => line.replaceAll('\0', ' ').trim()) : [[Path, ...Args].join(' ')];
  }
}
