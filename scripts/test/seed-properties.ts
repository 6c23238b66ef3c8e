/** Fixes the seed of property tests, so that a failure appears with the change that caused it. */
import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
