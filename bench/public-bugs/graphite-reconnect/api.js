const metrics = require(`graphite-${process.env.V}`).createClient('plaintext://carbon:2003/');
require('../serve')(() => metrics.write({ visits: 1 }, (error) => error && console.log('metrics:', error.message)));
