/** The saved states of a store. Each holds its difference from its parent, which is the state that was current at its save. */

type Node<Saved> = { saved: Saved; parent: Node<Saved> | null; depth: number };

/** `undo` leads from the current state up to the common ancestor, and `redo` from there down to the target. */
export type Route<Saved> = { undo: Saved[]; redo: Saved[]; target: Saved; arrive(): void };

export class StateTree<Saved> {
  readonly #root: Node<Saved>;
  readonly #nodes = new Map<number, Node<Saved>>();
  #current: Node<Saved>;

  constructor(initial: Saved) {
    this.#current = this.#root = { saved: initial, parent: null, depth: 0 };
  }

  add(state: number, saved: Saved): void {
    this.#current = { saved, parent: this.#current, depth: this.#current.depth + 1 };
    this.#nodes.set(state, this.#current);
  }

  /** An unknown state is older than the tree, as for a database that was created later. It leads to the initial state. */
  routeTo(state: number): Route<Saved> {
    const target = this.#nodes.get(state) ?? this.#root;
    const [undo, redo]: [Saved[], Saved[]] = [[], []];
    for (let [from, to] = [this.#current, target]; from !== to;) {
      if (from.depth >= to.depth) {
        undo.push(from.saved);
        from = from.parent ?? to;
      } else {
        redo.unshift(to.saved);
        to = to.parent ?? from;
      }
    }
    return { undo, redo, target: target.saved, arrive: () => void (this.#current = target) };
  }
}
