/**
 * Arrow keys go from cell to cell of the grid. Tab stops at the grid only once.
 */
export function bindArrowKeys(grid: HTMLElement): void {
  // The grid is replaced when the view changes. Then one of the new cells must be reachable by Tab.
  const settle = (): void => {
    const buttons = [...grid.querySelectorAll<HTMLElement>('button.cell')];
    if (buttons.some(({ tabIndex }) => tabIndex === 0)) return;
    const last = buttons.findLast(button => button.closest('td')?.classList.contains('last'));
    const stop = last ?? buttons.at(-1);
    if (stop) stop.tabIndex = 0;
  };
  settle();
  new MutationObserver(settle).observe(grid, { childList: true });
  grid.addEventListener('focusin', ({ target }) => {
    if (!(target instanceof HTMLElement) || !target.matches('button.cell')) return;
    for (const button of grid.querySelectorAll<HTMLElement>('button.cell')) button.tabIndex = -1;
    target.tabIndex = 0;
  });
  grid.addEventListener('keydown', event => {
    const direction = directions[event.key];
    const { target } = event;
    if (!direction || !(target instanceof HTMLElement) || !target.matches('button.cell')) return;
    event.preventDefault();
    nextCell(grid, target, direction)?.focus();
  });
}

type Direction = readonly [rows: number, columns: number];

const directions: Readonly<Record<string, Direction>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
};

/** The nearest cell in that direction in which there are runs. */
function nextCell(grid: HTMLElement, from: HTMLElement, [down, right]: Direction): HTMLElement | null {
  const rows = [...grid.querySelectorAll<HTMLTableRowElement>('tr.combination')];
  const cell = from.closest('td');
  let row = rows.findIndex(one => one.contains(cell));
  let column = cell?.cellIndex ?? -1;
  for (;;) {
    row += down;
    column += right;
    const next = rows[row]?.cells[column];
    if (!next) return null;
    const button = next.querySelector<HTMLElement>('button.cell');
    if (button) return button;
  }
}
