import { getClient } from './bridge.ts';

export const fileNameOf = (title: string, extension: string): string =>
  `${title.replaceAll(/[^\p{L}\p{N}.-]+/gu, '-').slice(0, 60)}.${extension}`;

/** Saves a file through the host's save dialog or download folder. */
export function saveFile(name: string, content: Blob): void {
  const address = URL.createObjectURL(content);
  startDownload(name, address);
  // Revoke the object URL once the download has had time to read it.
  setTimeout(() => URL.revokeObjectURL(address), 60_000);
}

/** Like `saveFile`, but resolves to false if the user cancels the dialog. */
export async function saveFileAndWait(name: string, content: Blob): Promise<boolean> {
  const address = URL.createObjectURL(content);
  const isSaved = getClient().call('host.is-saved', { address });
  startDownload(name, address);
  try {
    return await isSaved;
  } finally {
    setTimeout(() => URL.revokeObjectURL(address), 60_000);
  }
}

function startDownload(name: string, address: string): void {
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  link.click();
}
