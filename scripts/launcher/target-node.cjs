// Preloaded into npm, which skips every optional package whose `engines` exclude `process.version` and has no option for
// another version. The packages will run on Orrery's own Node. npm itself cannot: Debian's finds its modules only on
// Debian's Node.
const target = process.env.ORRERY_TARGET_NODE;
if (parseInt(process.versions.node) < parseInt(target))
  Object.defineProperty(process, 'version', { value: `v${target}` });
