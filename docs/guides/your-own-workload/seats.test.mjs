// Runs gyre from `node --test`. The first test fails until the server is fixed.
import test from 'node:test';
import * as gyre from 'gyre-sim';

test('saved failures', () => gyre.replay('seeds'));

test('a short sweep', () => gyre.sweep('default', '--seeds', '1-1', '--time-limit', 1));
