// The console's addresses. All state that is worth a bookmark is in the URL's fragment.

/** @typedef {Record<string, string | number | null | undefined>} Query */

/**
 * @param {Array<string | number>} segments
 * @param {Query} [query] empty values are left out
 */
export function href(segments, query = {}) {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value != null && value !== '') parameters.set(name, String(value));
  }
  return `#/${segments.map(encodeURIComponent).join('/')}${parameters.size > 0 ? `?${parameters}` : ''}`;
}

/**
 * The reverse of {@link href}; null if the fragment is malformed.
 * @param {string} fragment
 */
export function parseHref(fragment) {
  const [, path = '', query = ''] = /^#?\/?([^?]*)\??(.*)$/s.exec(fragment) ?? [];
  try {
    return {
      segments: path === '' ? [] : path.split('/').map(decodeURIComponent),
      query: Object.fromEntries(new URLSearchParams(query)),
    };
  } catch {
    return null;
  }
}

/** One visit to a page: its address and its lifetime. */
export class View {
  /**
   * @param {string[]} segments
   * @param {Record<string, string | undefined>} query
   * @param {AbortSignal} signal aborts when the user leaves the page
   */
  constructor(segments, query, signal) {
    this.segments = segments;
    this.query = query;
    this.signal = signal;
  }

  /**
   * Changes parameters in the URL without loading the page again.
   * @param {Query} changes
   * @param {'push' | 'replace'} [entry] whether the Back button returns to the present state
   */
  update(changes, entry = 'replace') {
    const address = href(this.segments, { ...this.query, ...changes });
    this.query = parseHref(address)?.query ?? {};
    if (entry === 'push' && address !== location.hash) history.pushState(null, '', address);
    else history.replaceState(null, '', address);
  }

  /** Builds the page anew, unless the user has left it. */
  reload() {
    if (!this.signal.aborted) window.dispatchEvent(new HashChangeEvent('hashchange'));
  }
}
