#!/usr/bin/env node
// Echo: answers every request with the value that it carried.
'use strict';

const { Node } = require('./node.js');

const node = new Node();
node.on('echo', ({ body }) => ({ type: 'echo_ok', echo: body.echo }));
node.run();
