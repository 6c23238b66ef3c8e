/** Reads the command lines of processes that run under emulation, as amd64 images do on Apple silicon. */

/** Rosetta or QEMU's user mode. `qemu-system-…` and `qemu-img` are programs in their own right. */
const EMULATOR = /^(\S*\/)?(rosetta|\[rosetta\]|qemu-(x86_64|i386|aarch64|arm)(-static)?|\w+-binfmt-P) +/;

/** Removes a leading emulator, and the program's own name if the emulator repeats it after the program's path. */
export function withoutEmulator(commandLine: string): string {
  if (!EMULATOR.test(commandLine)) return commandLine;
  return commandLine.replace(EMULATOR, '').replace(/^((?:\S*\/)?(\S+)) +(?:\S*\/)?\2(?= |$)/, '$1');
}
