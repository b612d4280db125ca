import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { Problem } from '../../main/resources/io/floe/http/console/lib/api.js';
import { Poll } from '../../main/resources/io/floe/http/console/lib/poll.js';

const page = Object.assign(new EventTarget(), { hidden: false });
Object.assign(globalThis, { document: page });

/**
 * A poll whose loads the test ends, on a clock that the test advances.
 * @param {import('node:test').TestContext} context
 */
function manualPoll(context) {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  /** @type {Array<{resolve: (value: string) => void, reject: (error: Error) => void}>} */
  const loads = [];
  const lifetime = new AbortController();
  context.after(() => lifetime.abort());
  /** @type {Poll<string>} */
  const poll = new Poll(lifetime.signal, () => new Promise((resolve, reject) => loads.push({ resolve, reject })));
  const waitAMinute = async () => {
    await settle();
    context.mock.timers.tick(60_000);
    await settle();
  };
  return { poll, loads, lifetime, waitAMinute };
}

test('loads do not overlap, and end with the page', async (context) => {
  const { loads, lifetime, waitAMinute } = manualPoll(context);
  await waitAMinute();
  assert.equal(loads.length, 1);
  loads[0].resolve('first');
  await waitAMinute();
  assert.equal(loads.length, 2);
  lifetime.abort();
  loads[1].resolve('second');
  await waitAMinute();
  assert.equal(loads.length, 2);
});

test('nothing loads while the tab is hidden', async (context) => {
  const { loads, waitAMinute } = manualPoll(context);
  page.hidden = true;
  loads[0].resolve('first');
  await waitAMinute();
  assert.equal(loads.length, 1);
  page.hidden = false;
  page.dispatchEvent(new Event('visibilitychange'));
  await settle();
  assert.equal(loads.length, 2);
});

test('a late answer does not replace a newer one', async (context) => {
  const { poll, loads } = manualPoll(context);
  poll.refresh();
  loads[1].resolve('new');
  loads[0].resolve('old');
  await settle();
  assert.equal(poll.value, 'new');
});

test('a failure keeps the value until the next success, but a 404 drops it', async (context) => {
  const { poll, loads, waitAMinute } = manualPoll(context);
  loads[0].resolve('first');
  await waitAMinute();
  loads[1].reject(new Problem('no answer', { status: 0 }));
  await waitAMinute();
  assert.deepEqual([poll.value, poll.problem?.isDisconnected], ['first', true]);
  loads[2].resolve('second');
  await waitAMinute();
  assert.deepEqual([poll.value, poll.problem], ['second', undefined]);
  loads[3].reject(new Problem('gone', { status: 404 }));
  await settle();
  assert.equal(poll.value, undefined);
});
