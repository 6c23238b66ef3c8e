/** Whether the last word of a field's name suggests that it holds the state of its row. `postage` is one word. */
export const isStateName = (field: string): boolean =>
  /(?:status|(?<![a-z])(?:state|stage|phase|outcome))(?:_?(?:id|code))?$/i.test(
    field.replace(/(?<=[a-z])(?=[A-Z])/g, '_'),
  );
