/** @covers src/simulation src/checker/replicated examples/yjs */
import '../../examples/yjs/list.test.js';
