/** Shows desktop notifications and handles clicks on them. */
import { BrowserWindow, Notification, type NotificationConstructorOptions } from 'electron';

/** Holds open notifications, so that they and their listeners are not garbage-collected. */
const openNotifications = new Set<Notification>();

export function notify(options: NotificationConstructorOptions, onClick: () => void): void {
  if (!Notification.isSupported()) return;
  const notification = new Notification(options);
  const release = (): void => void openNotifications.delete(notification);
  openNotifications.add(notification);
  notification.on('close', release);
  notification.on('click', () => {
    release();
    onClick();
  });
  // If the notification fails, flash the Dock or task bar icon instead. macOS rejects notifications from an unsigned
  // application.
  notification.on('failed', (_, reason) => {
    release();
    process.stderr.write(`notification "${options.title ?? ''}" was not shown: ${reason}\n`);
    BrowserWindow.getAllWindows()[0]?.flashFrame(true);
  });
  notification.show();
}
