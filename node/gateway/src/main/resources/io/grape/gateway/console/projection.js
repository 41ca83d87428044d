// Principal component analysis by power iteration with deflation (NIPALS; Wold, 1966). It never forms the covariance
// matrix, so its cost is linear in the number of dimensions.
import { sum } from './format.js';

const ITERATIONS = 60;

function dot(a, b) {
  let total = 0;
  for (let i = 0; i < a.length; i++) {
    total += a[i] * b[i];
  }
  return total;
}

function addScaled(target, vector, factor) {
  for (let i = 0; i < target.length; i++) {
    target[i] += factor * vector[i];
  }
}

/** Scales a vector to length 1, unless it is zero. */
export function unit(vector) {
  const length = Math.sqrt(dot(vector, vector)) || 1;
  return vector.map((value) => value / length);
}

/** Subtracts the direction of greatest variance from centred rows, and returns their coordinates along it. */
function removeComponent(rows) {
  // An irregular start, because a row or a coordinate axis can be orthogonal to that direction.
  let axis = rows[0].map((_, i) => Math.sin(i + 1));
  for (let iteration = 0; iteration < ITERATIONS; iteration++) {
    const next = new Float64Array(axis.length);
    rows.forEach((row) => addScaled(next, row, dot(row, axis)));
    axis = unit(next);
  }
  const coordinates = rows.map((row) => dot(row, axis));
  rows.forEach((row, i) => addScaled(row, axis, -coordinates[i]));
  return coordinates;
}

/** Returns the coordinates of one or more vectors on their first two components, and the share of the variance kept. */
export function project(vectors) {
  const rows = vectors.map((vector) => Float64Array.from(vector));
  const mean = rows[0].map((_, i) => sum(rows, (row) => row[i]) / rows.length);
  rows.forEach((row) => addScaled(row, mean, -1));
  const total = sum(rows, (row) => dot(row, row));
  const [xs, ys] = [removeComponent(rows), removeComponent(rows)];
  return { xs, ys, varianceShare: total === 0 ? 1 : (dot(xs, xs) + dot(ys, ys)) / total };
}
