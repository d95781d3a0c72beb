-- The first 20 hotels of a place by value for money, each with its cheapest offer.
-- Parameters: place, check-in, nights, adults, children.
-- An offer is one number, so that `min` finds the best: its sum (from bit 24 on), the position of its
-- room type (3 bits from 18) and of its plan (2 bits from 16), and its available rooms.
SELECT hotel, offer, total, count(*) OVER () FROM (
    SELECT hotel, offer, worth, CASE WHEN adds_taxes THEN
        served + (served * 700 + 5000) / 10000 ELSE offer >> 24 END AS total
    FROM (
        SELECT room / 8 AS hotel, min(offer) AS offer FROM (
            SELECT room, least(sum(price_0) << 24, sum(price_1) << 24 | 65536, sum(price_2) << 24 | 131072)
                + ((room % 8) << 18) + min(allotment - held - sold) AS offer
            FROM nights
            WHERE place = $1 AND night >= $2::int2 AND night < $2::int2 + $3::int2 AND max_adults >= $4::int2
                AND max_children >= $5::int2 AND max_guests >= $4::int2 + $5::int2 AND held + sold < allotment
                AND (night > $2::int2 OR min_stay <= $3::int2)
            GROUP BY room HAVING count(*) = $3::int2) rooms
        GROUP BY 1) cheapest
    JOIN hotels USING (hotel), LATERAL (SELECT (offer >> 24) + ((offer >> 24) + 5) / 10 AS served) service
    WHERE place = $1) priced
ORDER BY total * 10 / worth, hotel LIMIT 20
