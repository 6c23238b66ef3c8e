/**
 * Entry point of a tap, the program that captures a container's packets and injects network faults. With `loopback`, it
 * observes host-network containers instead.
 */
import { tapContainer } from './container-tap.ts';
import { tapLoopback } from './loopback-tap.ts';

if (process.argv[2] === 'loopback') tapLoopback();
else tapContainer();
