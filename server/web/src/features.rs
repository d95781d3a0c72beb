//! The labels of amenities, property types, beds and meal plans: the same for guests and partners.

use holdfast_contract::rate_plan::MealPlan;

use crate::prelude::*;

/// The contract's word, and its label in English and Thai.
const WORDS: &[(&str, &str, &str)] = &[
    ("wifi", "Wi-Fi", "Wi-Fi"),
    ("parking", "Parking", "ที่จอดรถ"),
    ("pool", "Swimming pool", "สระว่ายน้ำ"),
    ("gym", "Fitness centre", "ฟิตเนส"),
    ("spa", "Spa", "สปา"),
    ("restaurant", "Restaurant", "ห้องอาหาร"),
    ("bar", "Bar", "บาร์"),
    ("breakfast", "Breakfast available", "มีบริการอาหารเช้า"),
    ("air_conditioning", "Air conditioning", "เครื่องปรับอากาศ"),
    ("kitchen", "Kitchen", "ห้องครัว"),
    ("kitchenette", "Kitchenette", "ครัวเล็ก"),
    ("laundry", "Laundry", "บริการซักรีด"),
    ("airport_shuttle", "Airport shuttle", "รถรับส่งสนามบิน"),
    ("beach_access", "Beach access", "ทางลงชายหาด"),
    ("beachfront", "Beachfront", "ติดชายหาด"),
    ("family_rooms", "Family rooms", "ห้องสำหรับครอบครัว"),
    ("kids_club", "Kids’ club", "คิดส์คลับ"),
    ("pet_friendly", "Pets allowed", "นำสัตว์เลี้ยงเข้าพักได้"),
    ("wheelchair_access", "Wheelchair access", "รองรับรถเข็น"),
    ("elevator", "Lift", "ลิฟต์"),
    ("garden", "Garden", "สวน"),
    ("terrace", "Terrace", "ลานระเบียง"),
    ("sauna", "Sauna", "ซาวน่า"),
    ("hot_tub", "Hot tub", "อ่างน้ำร้อน"),
    ("massage", "Massage", "บริการนวด"),
    ("room_service", "Room service", "รูมเซอร์วิส"),
    ("front_desk_24h", "24-hour front desk", "แผนกต้อนรับ 24 ชั่วโมง"),
    ("business_center", "Business centre", "ศูนย์บริการธุรกิจ"),
    ("meeting_rooms", "Meeting rooms", "ห้องประชุม"),
    ("ev_charging", "Electric car charging", "ที่ชาร์จรถยนต์ไฟฟ้า"),
    ("bicycle_rental", "Bicycle rental", "จักรยานให้เช่า"),
    ("non_smoking", "Non-smoking", "ปลอดบุหรี่"),
    ("smoking_area", "Smoking area", "พื้นที่สูบบุหรี่"),
    ("balcony", "Balcony", "ระเบียง"),
    ("sea_view", "Sea view", "วิวทะเล"),
    ("mountain_view", "Mountain view", "วิวภูเขา"),
    ("river_view", "River view", "วิวแม่น้ำ"),
    ("city_view", "City view", "วิวเมือง"),
    ("pool_view", "Pool view", "วิวสระว่ายน้ำ"),
    ("garden_view", "Garden view", "วิวสวน"),
    ("bathtub", "Bathtub", "อ่างอาบน้ำ"),
    ("tv", "TV", "โทรทัศน์"),
    ("minibar", "Minibar", "มินิบาร์"),
    ("safe", "Safe", "ตู้นิรภัย"),
    ("desk", "Desk", "โต๊ะทำงาน"),
    ("coffee_maker", "Coffee maker", "เครื่องชงกาแฟ"),
    ("fridge", "Fridge", "ตู้เย็น"),
    ("microwave", "Microwave", "ไมโครเวฟ"),
    ("washing_machine", "Washing machine", "เครื่องซักผ้า"),
    ("hair_dryer", "Hair dryer", "ไดร์เป่าผม"),
    ("private_bathroom", "Private bathroom", "ห้องน้ำส่วนตัว"),
    ("shared_bathroom", "Shared bathroom", "ห้องน้ำรวม"),
    ("private_pool", "Private pool", "สระว่ายน้ำส่วนตัว"),
    ("prayer_room", "Prayer room", "ห้องละหมาด"),
    ("halal_food", "Halal food", "อาหารฮาลาล"),
    ("vegetarian_food", "Vegetarian food", "อาหารมังสวิรัติ"),
    ("golf", "Golf", "กอล์ฟ"),
    ("tennis", "Tennis", "เทนนิส"),
    ("diving", "Diving", "ดำน้ำ"),
    ("water_sports", "Water sports", "กีฬาทางน้ำ"),
    ("hotel", "Hotel", "โรงแรม"),
    ("resort", "Resort", "รีสอร์ท"),
    ("hostel", "Hostel", "โฮสเทล"),
    ("guesthouse", "Guesthouse", "เกสต์เฮาส์"),
    ("apartment", "Apartment", "อพาร์ตเมนต์"),
    ("serviced_apartment", "Serviced apartment", "เซอร์วิสอพาร์ตเมนต์"),
    ("villa", "Villa", "วิลล่า"),
    ("boutique", "Boutique hotel", "โรงแรมบูติก"),
    ("homestay", "Homestay", "โฮมสเตย์"),
    ("bungalow", "Bungalow", "บังกะโล"),
    ("motel", "Motel", "โมเต็ล"),
    ("lodge", "Lodge", "ลอดจ์"),
    ("test", "Test hotel (not in searches)", "โรงแรมทดสอบ (ไม่แสดงในการค้นหา)"),
    ("single", "Single bed", "เตียงเดี่ยว"),
    ("double", "Double bed", "เตียงใหญ่"),
    ("twin", "Twin bed", "เตียงแฝด"),
    ("queen", "Queen bed", "เตียงควีนไซซ์"),
    ("king", "King bed", "เตียงคิงไซซ์"),
    ("super_king", "Super king bed", "เตียงซูเปอร์คิงไซซ์"),
    ("bunk", "Bunk bed", "เตียงสองชั้น"),
    ("sofa", "Sofa", "โซฟา"),
    ("sofa_bed", "Sofa bed", "โซฟาเบด"),
    ("day_bed", "Day bed", "เดย์เบด"),
    ("futon", "Futon", "ฟูกญี่ปุ่น"),
    ("tatami", "Tatami mat", "เสื่อทาทามิ"),
    ("crib", "Cot", "เตียงเด็กอ่อน"),
    ("water_bed", "Water bed", "เตียงน้ำ"),
];

impl Visit {
    /// Of an amenity, a property type or a bed. A word without a label stands for itself.
    pub fn feature<'w>(&self, word: &'w str) -> &'w str {
        let found = WORDS.iter().find(|row| row.0 == word);
        found.map_or(word, |(_, english, thai)| self.language.one_of(thai, english))
    }

    /// Each with the contract's word.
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
    use holdfast_contract::words::{AMENITIES, BEDS, PROPERTY_TYPES};

    use super::WORDS;

    #[test]
    fn every_word_of_the_contract_has_one_label() {
        for word in AMENITIES.iter().chain(&BEDS).chain(&PROPERTY_TYPES) {
            assert_eq!(WORDS.iter().filter(|row| row.0 == *word).count(), 1, "{word}");
        }
    }
}
