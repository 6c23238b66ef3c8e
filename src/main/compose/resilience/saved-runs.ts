/** The report of each run by itself, as a JSON file that is named after its start. */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { SavedRun } from '#contract/resilience-schema.ts';
import { headlineParts } from '#core/compose/resilience/result/coverage.ts';
import { REPORT_VERSION, upgradeReport, type ResilienceReport } from '#core/compose/resilience/result/report.ts';

const KEPT = 50;
const FILE = /^(\d+)\.report\.json$/;

export class SavedRuns {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Never rejects: a full disk costs the entry, not the run. */
  async add(report: ResilienceReport): Promise<void> {
    try {
      await mkdir(this.#folder, { recursive: true });
      await writeFile(this.#fileOf(report.startedAtMs), JSON.stringify(report));
      for (const start of (await this.#starts()).slice(KEPT)) await rm(this.#fileOf(start), { force: true });
    } catch {
      // The project's last report is stored separately.
    }
  }

  /** Null if the file is gone, damaged or of another version. */
  async read(startedAtMs: number): Promise<ResilienceReport | null> {
    try {
      const report = JSON.parse(await readFile(this.#fileOf(startedAtMs), 'utf8')) as ResilienceReport;
      return report.version === REPORT_VERSION ? upgradeReport(report) : null;
    } catch {
      return null;
    }
  }

  /** The newest first. */
  async readAll(): Promise<ResilienceReport[]> {
    const reports = await Promise.all((await this.#starts()).map((start) => this.read(start)));
    return reports.filter((report) => report !== null);
  }

  async list(): Promise<SavedRun[]> {
    return (await this.readAll()).map((report) => {
      const { project, startedAtMs, tookMs, end = 'complete' } = report;
      return { project, startedAtMs, tookMs, end, headline: headlineParts(report) };
    });
  }

  #fileOf(startedAtMs: number): string {
    return path.join(this.#folder, `${Math.floor(startedAtMs)}.report.json`);
  }

  async #starts(): Promise<number[]> {
    const names = await readdir(this.#folder).catch((): string[] => []);
    return names.flatMap((name) => FILE.exec(name)?.slice(1).map(Number) ?? []).toSorted((a, b) => b - a);
  }
}
