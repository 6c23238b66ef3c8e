const pool = require('../pool');
require('../serve')(async () => {
  await pool.query("select graphile_worker.add_job('mail', '{}')");
});
