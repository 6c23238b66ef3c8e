import { expect, test } from 'vitest';
import { AnnouncedViews } from './announced-views.ts';

const view = (shard: number, epoch: number, ...members: string[]) => ({ shard, epoch, primary: null, members });

test('a restarted datanode is replicated once no shard waits for it', () => {
  const views = new AnnouncedViews();
  expect(views.isReplicated('c', 3)).toBe(false);
  views.record([view(0, 2, 'a', 'b'), view(1, 2, 'a', 'b'), view(2, 1, 'a', 'b', 'd')]);
  views.record([view(0, 3, 'a', 'b', 'c')]);
  expect(views.isReplicated('c', 3)).toBe(false);
  views.record([view(1, 3, 'a', 'b', 'c'), view(0, 2, 'a', 'b')]);
  expect(views.isReplicated('c', 3)).toBe(true);
});

test('with fewer datanodes than replicas, holding every shard is enough', () => {
  const views = new AnnouncedViews();
  views.record([view(0, 1, 'a', 'b')]);
  expect(views.isReplicated('a', 3)).toBe(true);
});
