// Draws each `[data-chart]` from the table that it names, so chart and numbers cannot differ.
// A heading cell has `data-series`; a cell has `data-value`, or none for a gap.

const HEIGHT = 240;
const LABEL_WIDTH = 72;
const locale = document.documentElement.lang;

function read(table, names) {
  const heads = [...table.tHead.rows[0].cells];
  const rows = [...table.tBodies[0].rows];
  const series = names.flatMap((name) => {
    const column = heads.findIndex((head) => head.dataset.series === name);
    if (column < 0) return [];
    const cells = rows.map((row) => row.cells[column]);
    return {
      label: heads[column].textContent.trim(),
      texts: cells.map((cell) => cell.textContent.trim()),
      values: cells.map((cell) => (cell.dataset.value ? Number(cell.dataset.value) : null)),
    };
  });
  const labels = rows.map((row) => row.cells[0].textContent.trim());
  const ticks = rows.map((row, at) => row.dataset.tick ?? labels[at]);
  return { title: heads[0].textContent.trim(), labels, ticks, series };
}

function axes(place, { ticks }, token) {
  const look = { stroke: token('--muted'), font: `12px ${getComputedStyle(place).fontFamily}` };
  const number = new Intl.NumberFormat(locale, { notation: 'compact', maximumFractionDigits: 2 });
  const unit = place.dataset.unit ?? '';
  const splits = (plot) => {
    const room = Number(place.dataset.labelWidth ?? LABEL_WIDTH);
    const step = Math.ceil((ticks.length * room) / Math.max(plot.width - 56, room));
    return ticks.map((_, at) => at).filter((at) => at % step === 0);
  };
  const wholeSteps = [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8].flatMap((it) => [it, 2 * it, 5 * it]);
  return [
    { ...look, size: 32, grid: { show: false }, ticks: { show: false }, splits, values: (_, all) => all.map((at) => ticks[at]) },
    {
      ...look,
      size: 48,
      incrs: wholeSteps,
      grid: { stroke: token('--line'), width: 1 },
      ticks: { show: false },
      values: (_, all) => all.map((value) => number.format(value) + unit),
    },
  ];
}

function draw(place) {
  const data = read(document.getElementById(place.dataset.table), place.dataset.series.split(' '));
  const token = (name) => getComputedStyle(place).getPropertyValue(name).trim();
  const look = (at) => {
    const stroke = token(`--chart-${at + 1}`);
    return place.dataset.chart === 'bars'
      ? { stroke, fill: stroke, width: 0, paths: uPlot.paths.bars({ size: [0.7, 64] }), points: { show: false } }
      : { stroke, width: 2, dash: [[], [6, 4], [2, 3]][at], points: { size: 5, fill: stroke } };
  };
  const least = Number(place.dataset.top ?? 1);
  const options = {
    width: place.clientWidth,
    height: HEIGHT,
    padding: [12, 20, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { time: false, range: () => [-0.5, data.labels.length - 0.5] },
      y: { range: (_, __, most) => [0, most > least ? most * 1.08 : least] },
    },
    axes: axes(place, data, token),
    series: [
      { label: data.title, value: (_, at) => data.labels[at] ?? '–' },
      ...data.series.map(({ label, texts }, at) => ({ label, value: (_, __, ___, row) => texts[row] ?? '–', ...look(at) })),
    ],
  };
  if (place.dataset.chart === 'bars') options.cursor.points = { show: false };
  return new uPlot(options, [data.labels.map((_, at) => at), ...data.series.map((it) => it.values)], place);
}

for (const place of document.querySelectorAll('[data-chart]')) {
  let plot = draw(place);
  new ResizeObserver(() => {
    if (plot.width !== place.clientWidth) plot.setSize({ width: place.clientWidth, height: HEIGHT });
  }).observe(place);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
    plot.destroy();
    plot = draw(place);
  });
}
