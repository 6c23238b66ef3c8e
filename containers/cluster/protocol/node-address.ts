/**
 * Schema for the `host:port` that a node advertises. Peers connect to it as given, and an invalid address would make
 * them throw.
 */
import { z } from 'zod';

const PORT_MAX = 65_535;

export const nodeAddress = z
  .string()
  .max(300)
  .refine((text) => Number(/^\S+:(\d{1,5})$/.exec(text)?.[1] ?? Infinity) <= PORT_MAX, {
    message: 'must be host:port',
  });
