const axios = require(`axios-${process.env.V}`);
const list = async (request) => (await axios.get(`http://catalog:8000${request.url}`, { timeout: 2000 })).data;
require('../serve')(list, 0);
