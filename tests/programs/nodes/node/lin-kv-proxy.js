#!/usr/bin/env node
// Lin-kv by proxy: whatever clients ask is asked of the service lin-kv, once.
'use strict';

const { Node } = require('./node.js');

const node = new Node();
for (const type of ['read', 'write', 'cas']) node.on(type, ({ body }) => node.rpc('lin-kv', body));
node.run();
