/** The tolerance for comparing amounts, because sums of decimal columns are inexact. */
export const EPSILON = 1e-6;
