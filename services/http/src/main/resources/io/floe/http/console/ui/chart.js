// Line charts of the last minutes.

// A relative address lets a proxy add a prefix. tsconfig.json maps it to the package's types.
import uPlot from '../vendor/uplot/uPlot.esm.js';
import { h, patch } from '../lib/dom.js';
import { clock } from '../lib/format.js';
import { onThemeChange } from './theme.js';

const HEIGHT = 168;
const FONT = '11px Inter, system-ui, sans-serif';
/** The time axis grows from this span, so that the first samples are not lost in a corner. */
const SPAN_SECONDS_MIN = 60;
/** Steps at which sizes in powers of 1,024 are round. */
const BINARY_STEPS = Array.from({ length: 50 }, (_, exponent) => 2 ** exponent);

/**
 * A function that returns the present value of a colour from base.css, which a canvas cannot
 * resolve by itself.
 * @param {string} name
 */
function colour(name) {
  return () => {
    const probe = document.body.appendChild(h('span', { hidden: true }));
    probe.style.color = `var(${name})`;
    const { color } = getComputedStyle(probe);
    probe.remove();
    return color;
  };
}

/**
 * @param {object} options
 * @param {string} options.title
 * @param {string[]} options.labels one or two series; the second is dashed
 * @param {(value: number | null | undefined) => string} options.format
 * @param {number} options.idleMax the top of the scale while all values are zero
 * @param {boolean} [options.isBinary]
 * @param {AbortSignal} signal
 */
export function chart({ title, labels, format, idleMax, isBinary }, signal) {
  const legend = h('dl', { class: 'legend' });
  const area = h('div', { class: 'chart', role: 'img', 'aria-label': `${title} over the last minutes` });
  const element = h('section', { class: 'card' }, h('div', { class: 'chart-header' }, h('h2', {}, title), legend), area);
  const axis = { font: FONT, stroke: colour('--muted'), ticks: { show: false } };

  /** @param {uPlot} plot */
  const showValues = ({ cursor, data }) => {
    const index = cursor.idx ?? data[0].length - 1;
    patch(legend, labels.map((label, series) => h('div', { class: `series-${series + 1}` },
      h('dt', {}, label), h('dd', {}, format(data[series + 1][index])))));
  };

  const plot = new uPlot({
    width: 300,
    height: HEIGHT,
    padding: [8, 28, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [showValues], setData: [showValues] },
    scales: {
      x: { range: (_, min, max) => (max == null ? [null, null] : [Math.min(min, max - SPAN_SECONDS_MIN), max]) },
      y: { range: (_, _min, max) => [0, max ? Math.max(max * 1.2, idleMax) : idleMax] },
    },
    axes: [
      { ...axis, size: 28, space: 80, grid: { show: false }, values: (_, ticks) => ticks.map((seconds) => clock(seconds * 1000)) },
      {
        ...axis,
        size: 76,
        gap: 6,
        grid: { stroke: colour('--line'), width: 1 },
        values: (_, ticks) => ticks.map((value) => (value === 0 ? '0' : format(value))),
        ...(isBinary && { incrs: BINARY_STEPS }),
      },
    ],
    series: [{}, ...labels.map((label, series) => ({
      label,
      width: 2,
      points: { show: false },
      stroke: colour(`--series-${series + 1}`),
      ...(series === 0 ? { fill: colour('--series-fill') } : { dash: [5, 4] }),
    }))],
  }, [[], ...labels.map(() => [])], area);

  const resizes = new ResizeObserver(() => plot.setSize({ width: area.clientWidth, height: HEIGHT }));
  resizes.observe(area);
  onThemeChange(() => plot.redraw(false), signal);
  signal.addEventListener('abort', () => {
    resizes.disconnect();
    plot.destroy();
  });

  return {
    element,
    /**
     * @param {number[]} millis
     * @param {Array<Array<number | null>>} series
     */
    show: (millis, ...series) => plot.setData([millis.map((each) => each / 1000), ...series]),
  };
}
