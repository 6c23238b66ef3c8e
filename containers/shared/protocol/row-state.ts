/** Whether a field's name suggests that it holds the state of its row. */
export const isStateName = (field: string): boolean =>
  /(?:state|status|stage|phase|outcome)(?:_?(?:id|code))?$/i.test(field);
