// Loads a value again and again while a page is shown.

import { Problem } from './api.js';

const INTERVAL_MILLIS = 3000;
/** The node audits each denial, and rights seldom change. */
const DENIED_INTERVAL_MILLIS = 30_000;

/**
 * A value that is reloaded until `signal` aborts. The pause starts when a load ends, so loads never
 * overlap, and nothing loads while the tab is hidden.
 * @template T
 */
export class Poll {
  /** @type {T | undefined} The last value that loaded. */
  value;
  /** @type {Problem | undefined} Why the last load failed, if it did. */
  problem;
  loadedAtMillis = 0;

  #changes = new EventTarget();
  #round = new AbortController();

  /**
   * @param {AbortSignal} signal
   * @param {(signal: AbortSignal) => Promise<T>} load
   * @param {number} [intervalMillis] `Infinity` loads until the first success, and on `refresh`
   */
  constructor(signal, load, intervalMillis = INTERVAL_MILLIS) {
    this.signal = signal;
    this.load = load;
    this.intervalMillis = intervalMillis;
    this.refresh();
  }

  /** Abandons the running load and starts a new one at once. */
  refresh() {
    this.#round.abort();
    this.#round = new AbortController();
    void this.#run(AbortSignal.any([this.signal, this.#round.signal]));
  }

  /**
   * Calls `subscriber` now and after each load.
   * @param {() => void} subscriber
   * @param {AbortSignal} [signal] ends the subscription, if the poll outlives the subscriber
   */
  subscribe(subscriber, signal = this.signal) {
    this.#changes.addEventListener('change', subscriber, { signal });
    subscriber();
  }

  /** Calls the subscribers, because something else that they show has changed. */
  notify() {
    this.#changes.dispatchEvent(new Event('change'));
  }

  /**
   * Calls `subscriber` with each value that loads.
   * @param {(value: T) => void} subscriber
   * @param {AbortSignal} [signal]
   */
  onValue(subscriber, signal) {
    this.subscribe(() => {
      if (this.value !== undefined && !this.problem) subscriber(this.value);
    }, signal);
  }

  /** @param {AbortSignal} signal */
  async #run(signal) {
    while (!signal.aborted) {
      try {
        const value = await this.load(signal);
        if (signal.aborted) return;
        this.value = value;
        this.problem = undefined;
        this.loadedAtMillis = Date.now();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof Problem)) throw error;
        this.problem = error;
        // What no longer exists, or may no longer be seen, is not stale but gone.
        if (error.status === 404 || error.isDenial) this.value = undefined;
      }
      this.notify();
      if (!this.problem && this.intervalMillis === Infinity) return;
      const retryMillis = this.problem?.isDenial ? DENIED_INTERVAL_MILLIS : INTERVAL_MILLIS;
      await pause(this.problem ? retryMillis : this.intervalMillis, signal);
    }
  }
}

/**
 * Waits for `millis` and then until the tab is visible, or until `signal` aborts.
 * @param {number} millis
 * @param {AbortSignal} signal
 * @returns {Promise<void>}
 */
export function pause(millis, signal) {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      document.removeEventListener('visibilitychange', end);
      resolve();
    };
    const timer = setTimeout(() => {
      if (document.hidden) document.addEventListener('visibilitychange', end);
      else end();
    }, millis);
    if (signal.aborted) end();
    else signal.addEventListener('abort', end);
  });
}

/**
 * Returns a function that calls `action` once its calls have stopped for a moment.
 * @param {() => void} action
 * @param {AbortSignal} signal
 */
export function debounced(action, signal) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(() => signal.aborted || action(), 200);
  };
}
