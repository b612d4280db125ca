// Builds and updates elements. Strings only ever become text nodes or attribute values.

import { visible } from './text.js';

/** @typedef {Node | string | number | false | null | undefined | Children} Child */
/** @typedef {{flatMap(each: (child: Child) => Node[]): Node[]}} Children An array; JSDoc cannot nest one in itself. */
/** @typedef {(event: Event) => unknown} Listener */
/**
 * Attributes by name. A function is the listener of `onclick` or the like, `true` is a boolean
 * attribute, and `false`, `null` and `undefined` leave the attribute out. `data-key` identifies an
 * element among its siblings for {@link patch}.
 * @typedef {Record<string, string | number | boolean | null | undefined | Listener>} Attributes
 */

/** @type {WeakMap<EventTarget, Record<string, Listener>>} */
const listeners = new WeakMap();

/**
 * Creates an HTML element.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 */
export function h(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/**
 * Creates an SVG element.
 * @template {keyof SVGElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 */
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {Child[]} children
 */
function fill(element, attributes, children) {
  /** @type {Record<string, Listener>} */
  const handlers = {};
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') handlers[name.slice('on'.length)] = value;
    else if (value === true) element.setAttribute(name, '');
    else if (value !== false && value != null) element.setAttribute(name, String(value));
  }
  listen(element, handlers);
  for (const child of nodes(children)) element.append(child);
  return element;
}

/**
 * @param {Child} child
 * @returns {Node[]}
 */
function nodes(child) {
  if (child === false || child == null || child === '') return [];
  if (child instanceof Node) return [child];
  if (typeof child === 'object') return child.flatMap(nodes);
  return [document.createTextNode(visible(String(child)))];
}

/**
 * @param {Element} element
 * @param {Record<string, Listener>} handlers
 */
function listen(element, handlers) {
  listeners.set(element, handlers);
  for (const type of Object.keys(handlers)) element.addEventListener(type, dispatch);
}

/** @param {Event} event */
function dispatch(event) {
  if (event.currentTarget) listeners.get(event.currentTarget)?.[event.type]?.(event);
}

/**
 * Makes the content of `parent` equal to `children`, which must be new nodes. Existing nodes are
 * changed in place, so focus, selected text, scroll positions and open `<details>` survive.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function patch(parent, ...children) {
  patchChildren(parent, nodes(children));
}

/**
 * @param {Element} parent
 * @param {Node[]} wanted
 */
function patchChildren(parent, wanted) {
  /** @type {Map<string, ChildNode[]>} */
  const existing = new Map();
  for (const node of parent.childNodes) {
    const same = existing.get(identity(node));
    if (same) same.push(node);
    else existing.set(identity(node), [node]);
  }
  const result = wanted.map((node) => {
    const old = existing.get(identity(node))?.shift();
    if (old) patchNode(old, node);
    return old ?? node;
  });
  for (const unused of existing.values()) unused.forEach((node) => node.remove());

  // Moving a node takes its focus and selection away, so the others move around the one in use.
  const selected = document.getSelection()?.anchorNode ?? null;
  const inUse = result.find((node) => node.contains(document.activeElement))
    ?? result.find((node) => node.contains(selected));
  let cursor = parent.firstChild;
  for (const node of result) {
    if (node === cursor || node === inUse) cursor = node.nextSibling;
    else parent.insertBefore(node, cursor);
  }
}

/** @param {Node} node */
function identity(node) {
  const key = node instanceof Element ? node.getAttribute('data-key') : null;
  return key === null ? node.nodeName : `${node.nodeName} ${key}`;
}

/**
 * @param {Node} old
 * @param {Node} wanted
 */
function patchNode(old, wanted) {
  if (!(old instanceof Element && wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (name !== 'open' && !wanted.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  listen(old, listeners.get(wanted) ?? {});
  patchChildren(old, [...wanted.childNodes]);
}

let lastId = 0;

/** A new value for an `id` attribute. */
export function uniqueId() {
  return `id-${++lastId}`;
}
