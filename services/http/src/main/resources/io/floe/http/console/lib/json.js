// Lays out JSON without interpreting it. Parsing and printing it again would round large numbers,
// reorder numeric keys and drop duplicate ones.

/** @typedef {{kind: 'key' | 'string' | 'number' | 'literal' | 'plain', text: string}} Token */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Deeper levels are not indented further, or the output would grow with the square of the input. */
const INDENT_LEVELS_MAX = 32;

/**
 * The tokens of a JSON object or array with line breaks and indentation; null for any other text.
 * @param {string} text
 * @returns {Token[] | null}
 */
export function layOutJson(text) {
  if (!isContainer(text)) return null;
  const source = text.match(TOKEN) ?? [];
  /** @type {Token[]} */
  const tokens = [];
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, INDENT_LEVELS_MAX))}`;
  /** @param {string} punctuation */
  const plain = (punctuation) => {
    const last = tokens.at(-1);
    if (last?.kind === 'plain') last.text += punctuation;
    else tokens.push({ kind: 'plain', text: punctuation });
  };
  source.forEach((token, index) => {
    if (opens(token)) {
      depth++;
      plain(closes(source[index + 1]) ? token : token + newLine());
    } else if (closes(token)) {
      depth--;
      plain(opens(source[index - 1]) ? token : newLine() + token);
    } else if (token === ',') {
      plain(token + newLine());
    } else if (token === ':') {
      plain(': ');
    } else if (token.startsWith('"')) {
      tokens.push({ kind: source[index + 1] === ':' ? 'key' : 'string', text: token });
    } else {
      tokens.push({ kind: /^[tfn]/.test(token) ? 'literal' : 'number', text: token });
    }
  });
  return tokens;
}

/** @param {string} token */
function opens(token) {
  return token === '{' || token === '[';
}

/** @param {string} token */
function closes(token) {
  return token === '}' || token === ']';
}

/** @param {string} text */
function isContainer(text) {
  if (!/^\s*[{[]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
