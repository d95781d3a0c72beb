//! The labels of amenities, property types, beds and meal plans: the same for guests and partners.

use holdfast_api_types::rate_plan::MealPlan;

use crate::prelude::*;

/// The API's word, and its label.
const WORDS: &[(&str, &str)] = &[
    ("wifi", "Wi-Fi"),
    ("parking", "Parking"),
    ("pool", "Swimming pool"),
    ("gym", "Fitness centre"),
    ("spa", "Spa"),
    ("restaurant", "Restaurant"),
    ("bar", "Bar"),
    ("breakfast", "Breakfast available"),
    ("air_conditioning", "Air conditioning"),
    ("kitchen", "Kitchen"),
    ("kitchenette", "Kitchenette"),
    ("laundry", "Laundry"),
    ("airport_shuttle", "Airport shuttle"),
    ("beach_access", "Beach access"),
    ("beachfront", "Beachfront"),
    ("family_rooms", "Family rooms"),
    ("kids_club", "Kids’ club"),
    ("pet_friendly", "Pets allowed"),
    ("wheelchair_access", "Wheelchair access"),
    ("elevator", "Lift"),
    ("garden", "Garden"),
    ("terrace", "Terrace"),
    ("sauna", "Sauna"),
    ("hot_tub", "Hot tub"),
    ("massage", "Massage"),
    ("room_service", "Room service"),
    ("front_desk_24h", "24-hour front desk"),
    ("business_center", "Business centre"),
    ("meeting_rooms", "Meeting rooms"),
    ("ev_charging", "Electric car charging"),
    ("bicycle_rental", "Bicycle rental"),
    ("non_smoking", "Non-smoking"),
    ("smoking_area", "Smoking area"),
    ("balcony", "Balcony"),
    ("sea_view", "Sea view"),
    ("mountain_view", "Mountain view"),
    ("river_view", "River view"),
    ("city_view", "City view"),
    ("pool_view", "Pool view"),
    ("garden_view", "Garden view"),
    ("bathtub", "Bathtub"),
    ("tv", "TV"),
    ("minibar", "Minibar"),
    ("safe", "Safe"),
    ("desk", "Desk"),
    ("coffee_maker", "Coffee maker"),
    ("fridge", "Fridge"),
    ("microwave", "Microwave"),
    ("washing_machine", "Washing machine"),
    ("hair_dryer", "Hair dryer"),
    ("private_bathroom", "Private bathroom"),
    ("shared_bathroom", "Shared bathroom"),
    ("private_pool", "Private pool"),
    ("prayer_room", "Prayer room"),
    ("halal_food", "Halal food"),
    ("vegetarian_food", "Vegetarian food"),
    ("golf", "Golf"),
    ("tennis", "Tennis"),
    ("diving", "Diving"),
    ("water_sports", "Water sports"),
    ("hotel", "Hotel"),
    ("resort", "Resort"),
    ("hostel", "Hostel"),
    ("guesthouse", "Guesthouse"),
    ("apartment", "Apartment"),
    ("serviced_apartment", "Serviced apartment"),
    ("villa", "Villa"),
    ("boutique", "Boutique hotel"),
    ("homestay", "Homestay"),
    ("bungalow", "Bungalow"),
    ("motel", "Motel"),
    ("lodge", "Lodge"),
    ("test", "Test hotel (not in searches)"),
    ("single", "Single bed"),
    ("double", "Double bed"),
    ("twin", "Twin bed"),
    ("queen", "Queen bed"),
    ("king", "King bed"),
    ("super_king", "Super king bed"),
    ("bunk", "Bunk bed"),
    ("sofa", "Sofa"),
    ("sofa_bed", "Sofa bed"),
    ("day_bed", "Day bed"),
    ("futon", "Futon"),
    ("tatami", "Tatami mat"),
    ("crib", "Cot"),
    ("water_bed", "Water bed"),
];

impl PageContext {
    /// Of an amenity, a property type or a bed. A word without a label stands for itself.
    pub fn feature<'w>(&self, word: &'w str) -> &'w str {
        let found = WORDS.iter().find(|row| row.0 == word);
        found.map_or(word, |(_, english)| self.language.text(english))
    }

    /// Each with the API's word.
    pub fn meal_plans(&self) -> [(String, &'static str); 5] {
        use MealPlan::{AllInclusive, Breakfast, FullBoard, HalfBoard, RoomOnly};
        let all = [RoomOnly, Breakfast, HalfBoard, FullBoard, AllInclusive];
        all.map(|plan| (self.code(plan), self.meals(plan)))
    }

    pub fn meals(&self, plan: impl Into<MealPlan>) -> &'static str {
        match plan.into() {
            MealPlan::RoomOnly => self.t("Room only"),
            MealPlan::Breakfast => self.t("Breakfast included"),
            MealPlan::HalfBoard => self.t("Half board"),
            MealPlan::FullBoard => self.t("Full board"),
            MealPlan::AllInclusive => self.t("All inclusive"),
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::language::Language;
    use holdfast_api_types::words::{AMENITIES, BEDS, PROPERTY_TYPES};

    use super::WORDS;

    #[test]
    fn every_label_is_translated() {
        for (word, english) in WORDS.iter().filter(|row| row.0 != "wifi") {
            assert_ne!(Language::Th.text(english), *english, "{word}");
        }
    }

    #[test]
    fn every_word_of_the_contract_has_one_label() {
        for word in AMENITIES.iter().chain(&BEDS).chain(&PROPERTY_TYPES) {
            assert_eq!(WORDS.iter().filter(|row| row.0 == *word).count(), 1, "{word}");
        }
    }
}
