// The parts of D3 that the build joins to d3.js have no types. It is null in a build without D3.
declare const d3: any;
export default d3;
