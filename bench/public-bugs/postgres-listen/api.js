const pool = require('../pool');
let next = 0;
require('../serve')(async () => {
  await pool.query(`notify events, '${++next}'`);
});
