#!/usr/bin/env python3
"""Makes outlines.txt: build.py PROVINCES.geojson COUNTRIES.geojson > outlines.txt

One ring a line: `p` (a province) or `c` (a neighbouring country), then longitude and latitude in
thousandths of a degree. The first point is absolute; each further one is the step from the last.
"""
import json
import math
import sys

# How far a simplified outline may stray, in degrees. Provinces keep their points, so that shared
# borders stay shared.
TOLERANCE = {"p": 0, "c": 0.02}
# West, south, east, north: rings that lie outside are left out.
REGION = (95, 4, 108, 22)


def distance(point, start, end):
    (x, y), (ax, ay), (bx, by) = point, start, end
    length = math.hypot(bx - ax, by - ay)
    if length == 0:
        return math.hypot(x - ax, y - ay)
    return abs((bx - ax) * (ay - y) - (ax - x) * (by - ay)) / length


def simplified(line, tolerance):
    """Douglas and Peucker's algorithm."""
    if len(line) < 3 or tolerance == 0:
        return line
    far, at = max((distance(p, line[0], line[-1]), i) for i, p in enumerate(line[1:-1], 1))
    if far <= tolerance:
        return [line[0], line[-1]]
    return simplified(line[: at + 1], tolerance)[:-1] + simplified(line[at:], tolerance)


def rings(path):
    with open(path, encoding="utf-8") as file:
        features = json.load(file)["features"]
    for feature in features:
        if feature["properties"].get("name") != "Thailand":
            shape = feature["geometry"]
            many = shape["type"] == "MultiPolygon"
            yield from (polygon[0] for polygon in (shape["coordinates"] if many else [shape["coordinates"]]))


def main(provinces, countries):
    west, south, east, north = REGION
    for kind, path in (("c", countries), ("p", provinces)):
        for ring in rings(path):
            ring = simplified(ring, TOLERANCE[kind])[:-1]
            if len(ring) < 3 or not any(west < x < east and south < y < north for x, y in ring):
                continue
            points = [(round(x * 1000), round(y * 1000)) for x, y in ring]
            steps = ((x - a, y - b) for (x, y), (a, b) in zip(points, [(0, 0)] + points))
            print(kind, *(number for step in steps for number in step))


main(*sys.argv[1:])
