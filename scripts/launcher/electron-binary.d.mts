export function electronPath(modules: string): string | null;
export function windowObstacle(env: NodeJS.ProcessEnv, platform: string, userId: number | undefined): string | null;
export function sandboxRemedy(executable: string): string | null;
export function fetchElectron(modules: string, platform?: string): Promise<string | null>;
export function electronEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv;
export function blockedHint(platform: string): string;
